import { heading } from '../workflow/names'
import { countOf } from './quantities'

/** The filters and the order of a list, as its address holds them. */
export type ListValues = Partial<Record<string, string>>

/** The number of all matches. It is a lower bound if the gateway stopped counting. */
export interface Total {
  count: number
  isExact: boolean
}

const MAX_COUNTED = 10_000

export function describeTotal({ count, isExact }: Total, noun: string): string {
  return `${isExact ? '' : count >= MAX_COUNTED ? 'More than ' : 'At least '}${countOf(count, noun)}`
}

/** Returns the values that are not empty, as strings, because the router parses numbers and booleans. */
export const toValues = (search: object): ListValues =>
  Object.fromEntries(
    Object.entries(search)
      .filter(([name, value]) => name !== 'theme' && (value ?? '') !== '')
      .map(([name, value]) => [name, String(value)] as const)
      .toSorted(([a], [b]) => a.localeCompare(b)),
  )

/** Names a filter for which its list has no words of its own. */
export const describeFilter = (name: string, value: string): string =>
  value === 'true' ? heading(name) : `${heading(name)}: ${value}`

/** A field by which a whole list can be sorted. */
export interface Sorting {
  field: string
  /** The names of its two orders. The first is the one that a click on the heading chooses first. */
  orders: Record<string, string>
}

export const byAmount = (field: string, most: string, least: string): Sorting => ({
  field,
  orders: { [`-${field}`]: `${most} first`, [field]: `${least} first` },
})

export const ascending = (field: string, first: string, last: string): Sorting => ({
  field,
  orders: { [field]: first, [`-${field}`]: last },
})

/** A click on a heading chooses its first order, and the next click the other one. */
export function nextOrder({ orders }: Sorting, current: string | undefined): string {
  const [first, second] = Object.keys(orders) as [string, string]
  return current === first ? second : first
}

/** Sorts a list that is loaded in full. Rows without a value come last in both directions. */
export function sortRows<T>(rows: T[], order: string, valueOf: (row: T, field: string) => string | number | undefined) {
  const field = order.replace(/^-/, '')
  const sign = field === order ? 1 : -1
  return rows.toSorted((left, right) => {
    const [a, b] = [valueOf(left, field), valueOf(right, field)]
    if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined)
    return sign * (typeof a === 'number' ? a - Number(b) : a.localeCompare(String(b), 'en', { numeric: true }))
  })
}
