import type { Key, ReactNode } from 'react'
import { Button } from './Button'
import { Sort, Up } from './icons'
import { nextOrder, type Sorting } from './listState'
import css from './Table.module.css'

export interface Column<T> {
  name: string
  show: (row: T) => ReactNode
  /** Aligns the column as numbers. */
  figures?: boolean
  /** Marks the column that holds the row's actions. */
  acts?: boolean
  /** Lets long names and paths break anywhere, so that they do not push other columns out of view. */
  wraps?: boolean
  /** Takes a card's whole width, without the column's name. */
  spans?: boolean
  sorting?: Sorting
}

interface TableProps<T> {
  label: string
  columns: Column<T>[]
  rows: T[]
  of: (row: T) => Key
  empty: ReactNode
  more?: (() => void) | undefined
  /** The field by which the rows are sorted, with a minus for the largest first. */
  order?: string
  onOrder?: ((order: string) => void) | undefined
}

/** A table that shows each row as a card on narrow screens. */
export function Table<T>({ label, columns, rows, of, empty, more, order, onOrder }: TableProps<T>) {
  if (rows.length === 0) return <p className={css.empty}>{empty}</p>
  return (
    <>
      <div className={css.scroll}>
        <table className={css.table}>
          <caption className="hidden">{label}</caption>
          <thead><tr>{columns.map((column) => <Heading key={column.name} column={column} order={order} onOrder={onOrder} />)}</tr></thead>
          <tbody>
            {rows.map((row) => (
              <tr key={of(row)}>
                {columns.map(({ name, show, figures, acts, wraps, spans }) => (
                  <td key={name} data-name={acts ? undefined : name} data-figures={figures || undefined} data-acts={acts || undefined}
                    data-wraps={wraps || undefined} data-spans={spans || undefined}>{show(row)}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {more && <Button onPress={more}>Show more</Button>}
    </>
  )
}

function Heading<T>({ column: { name, acts, sorting }, order, onOrder }: Pick<TableProps<T>, 'order' | 'onOrder'> & { column: Column<T> }) {
  if (!sorting || !onOrder) return <th scope="col">{acts ? <span className="hidden">{name}</span> : name}</th>
  const direction = order === sorting.field ? 'ascending' : order === `-${sorting.field}` ? 'descending' : undefined
  const Icon = direction ? Up : Sort
  return (
    <th scope="col" aria-sort={direction}>
      <button type="button" className={css.sort} onClick={() => onOrder(nextOrder(sorting, order))}>{name}<Icon size={13} aria-hidden /></button>
    </th>
  )
}

/** A titled section of a page. */
export function Card({ title, lead, actions, children }: { title: ReactNode; lead?: ReactNode; actions?: ReactNode; children: ReactNode }) {
  return (
    <section className={css.board}>
      <header><div><h2>{title}</h2>{lead && <p className="quiet">{lead}</p>}</div>{actions && <div className={css.actions}>{actions}</div>}</header>
      {children}
    </section>
  )
}

/** A row of filters or inputs above a table. */
export function Toolbar({ children }: { children: ReactNode }) {
  return <div className={css.bar}>{children}</div>
}
