import { useId, useState, useSyncExternalStore, type ComponentProps, type Key, type ReactNode } from 'react'
import { Labelled, SelectInput } from '../forms/inputs'
import { Button } from './Button'
import { Close, Filter } from './icons'
import css from './List.module.css'
import { describeFilter, describeTotal, type ListValues } from './listState'
import { Notice } from './Notice'
import { countOf } from './quantities'
import { SearchBox } from './SearchBox'
import { Table, type Column } from './Table'
import { fromLocalTime, timestamp, toLocalTime } from './time'
import type { ListAddress, ListRows } from './useListRows'

type SearchProps = Omit<ComponentProps<typeof SearchBox>, 'words' | 'find'> & {
  name: string
  maxLength?: number
  /** Follows the count during a search, if the page also shows matches of another kind. */
  matches?: string
}

/** The rows are a table, or else the content of a narrow list that stands beside the chosen row. */
type Layout<T> =
  | { columns: Column<T>[]; of: (row: T) => Key; dark?: boolean }
  | { beside: (more: ReactNode) => ReactNode; orders: Record<string, string> }

interface ListProps<T> {
  label: string
  /** The singular name of a row. */
  noun: string
  address: ListAddress
  list: ListRows<T>
  layout: Layout<T>
  /** The order of a list whose address names none. If no column has that order, this is its name. */
  usualOrder: string
  empty: ReactNode
  search?: SearchProps
  /** The fields in the row of filters, and the names that they show. A phone has them behind the button. */
  filters?: { names: string[]; fields: ReactNode }
  moreFilters?: ReactNode
  /** Names a filter of the address. With `false`, the value is not shown as a filter. */
  describe?: (name: string, value: string) => string | false | undefined
  /** Stands between the filters and the rows. */
  children?: ReactNode
}

/**
 * A long list with one row of filters, its count, sorting and paging. Every filter in the address is visible and can be
 * removed, even if the list has no field for it.
 */
export function List<T>(props: ListProps<T>) {
  const { label, noun, address, list, layout, usualOrder, empty, search, filters, moreFilters, describe } = props
  const { values, change } = address
  const { rows, total, error } = list
  const isPhone = useIsPhone()
  const [isOpen, setOpen] = useState(false)
  const panel = useId()
  const isTable = 'columns' in layout
  const matching = search?.matches && values[search.name] ? ` ${search.matches}` : ''
  const behindButton = (isPhone && filters) || moreFilters

  const active = Object.keys(values).filter((name) => name !== 'orderBy' && describe?.(name, values[name]!) !== false)
  const chips = active.filter((name) => name !== search?.name && (isPhone || !filters?.names.includes(name)))
  const textOf = (name: string) =>
    describe?.(name, values[name]!) || describePeriod(name, values[name]!) || describeFilter(name, values[name]!)
  const clear = () => change(Object.fromEntries(Object.keys(values).map((name) => [name, undefined])))

  const order = values.orderBy ?? usualOrder
  const orders: Record<string, string> = isTable
    ? Object.assign({}, ...layout.columns.map(({ sorting }) => sorting?.orders))
    : layout.orders
  const sort = (next: string) => change({ orderBy: next === usualOrder ? undefined : next })
  const more = list.more && (
    <p className={css.more}>
      <Button onPress={list.more}>Show more</Button>
      <span className="quiet">{rows.length.toLocaleString('en')} shown</span>
    </p>
  )
  return (
    <div className={css.list} data-beside={!isTable || undefined}>
      <div role="search" aria-label={label} className={css.filters}>
        <div className={css.row}>
          {search && (
            <SearchBox
              {...search}
              words={values[search.name] ?? ''}
              find={(words) => change({ [search.name]: words.slice(0, search.maxLength) })}
            />
          )}
          {!isPhone && filters?.fields}
          {behindButton && (
            <Button aria-expanded={isOpen} aria-controls={panel} onPress={() => setOpen(!isOpen)}>
              <Filter size={16} aria-hidden />
              {isPhone ? 'Filters' : 'More filters'}
            </Button>
          )}
        </div>
        <div id={panel} className={css.panel}>
          {isOpen && isPhone && filters?.fields}
          {isOpen && moreFilters}
        </div>
      </div>
      {props.children}
      <div className={css.summary}>
        <p role="status">{total && !list.isOutdated ? describeTotal(total, noun) + matching : !error && 'Loading …'}</p>
        {chips.map((name) => (
          <button
            key={name}
            type="button"
            className={css.chip}
            aria-label={`${textOf(name)}, remove filter`}
            onClick={() => change({ [name]: undefined })}
          >
            <span>{textOf(name)}</span>
            <Close size={14} aria-hidden />
          </button>
        ))}
        {isTable && active.length > 0 && (
          <Button look="quiet" onPress={clear}>
            Clear filters
          </Button>
        )}
        {(isPhone || !isTable || (values.orderBy && (error || !orders[usualOrder]))) && (
          <div className={css.order}>
            <SelectInput
              label="Order"
              options={{ [usualOrder]: orders[usualOrder] ?? usualOrder, ...orders }}
              value={order}
              onChange={sort}
            />
          </div>
        )}
      </div>
      {error && (
        <Notice tone="failure">
          {total ? 'This list may be out of date.' : 'This list could not be loaded.'} {error.message}
        </Notice>
      )}
      {!!list.unreadable && <Notice>{countOf(list.unreadable, `stored ${noun}`)} cannot be read.</Notice>}
      {!isTable && total?.count === 0 && <p className={css.empty}>{empty}</p>}
      {isTable
        ? total && (
            <section
              className={css.board}
              data-theme={layout.dark ? 'dark' : undefined}
              aria-label={label}
              aria-busy={list.isOutdated}
            >
              <Table
                label={label}
                columns={layout.columns}
                rows={rows}
                of={layout.of}
                empty={empty}
                order={order}
                onOrder={isPhone ? undefined : sort}
              />
              {more}
            </section>
          )
        : layout.beside(more)}
    </div>
  )
}

/** A filter with a few choices. */
export function ChoiceFilter({
  address: { values, change },
  name,
  ...select
}: {
  address: ListAddress
  name: string
  label: string
  none: string
  options: Record<string, string>
}) {
  return <SelectInput {...select} value={values[name]} onChange={(value) => change({ [name]: value })} />
}

const PERIOD: ListValues = { from: 'From', to: 'Until' }

const describePeriod = (name: string, value: string) =>
  PERIOD[name] && value.includes('T') && toLocalTime(value) && `${PERIOD[name]} ${timestamp(value)}`

/** The filters `from` and `to`. A partly typed time has no value yet, so a field is not overwritten while it has the focus. */
export function PeriodFilter({ address: { values, change } }: { address: ListAddress }) {
  return Object.entries(PERIOD).map(([name, label]) => (
    <Labelled key={name} label={label!}>
      {(control) => (
        <input
          {...control}
          type="datetime-local"
          max="9999-12-31T23:59"
          ref={(field) => {
            if (field && field !== document.activeElement) field.value = toLocalTime(values[name])
          }}
          onChange={({ target }) => change({ [name]: fromLocalTime(target.value) })}
        />
      )}
    </Labelled>
  ))
}

const PHONE = '(max-width: 760px)'

function watchWidth(onChange: () => void) {
  const query = matchMedia(PHONE)
  query.addEventListener('change', onChange)
  return () => query.removeEventListener('change', onChange)
}

const useIsPhone = () => useSyncExternalStore(watchWidth, () => matchMedia(PHONE).matches)
