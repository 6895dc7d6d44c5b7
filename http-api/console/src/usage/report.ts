import type { Schemas } from '../api/gateway'
import { formatCaller } from '../ui/plainWords'
import { dollars } from '../ui/runs'

export type UsageRow = Schemas['UsageTotals']

/** A period of whole days in UTC, as in `2026-01-31`. Both days belong to it. */
export interface Period { from: string; to: string }

const DAY_MS = 86_400_000
const MAX_DAYS = 731
const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10)

function monthBefore(now: number, months: number): Period {
  const [year, month] = [new Date(now).getUTCFullYear(), new Date(now).getUTCMonth() - months]
  return { from: dayOf(Date.UTC(year, month, 1)), to: dayOf(Date.UTC(year, month + 1, 0)) }
}

const formatMonth = (day: string, month: 'short' | 'long') => new Date(day).toLocaleDateString('en-GB', { month, year: 'numeric', timeZone: 'UTC' })

/** The periods that the page offers, for the given time. */
export function presetPeriods(now: number): Record<string, Period> {
  const to = dayOf(now)
  const lastDays = (count: number): Period => ({ from: dayOf(now - (count - 1) * DAY_MS), to })
  const firstOfMonth = (day: string) => `${day.slice(0, 8)}01`
  const endOfLastMonth = dayOf(Date.parse(firstOfMonth(to)) - DAY_MS)
  return {
    Today: lastDays(1),
    'Last 7 days': lastDays(7),
    'Last 30 days': lastDays(30),
    'This month': { from: firstOfMonth(to), to },
    'Last month': { from: firstOfMonth(endOfLastMonth), to: endOfLastMonth },
    'Last 90 days': lastDays(90),
    'Last 12 months': { from: monthBefore(now, 11).from, to },
    ...Object.fromEntries(Array.from({ length: 10 }, (_, i) => monthBefore(now, i + 2)).map((month) => [formatMonth(month.from, 'long'), month])),
  }
}

/** Lists the days of a period. The list is empty if the period is incomplete, reversed or longer than two years. */
export function daysOf({ from, to }: Period, maxDays = MAX_DAYS): string[] {
  const count = (Date.parse(to) - Date.parse(from)) / DAY_MS + 1
  return count >= 1 && count <= maxDays ? Array.from({ length: count }, (_, i) => dayOf(Date.parse(from) + i * DAY_MS)) : []
}

/** Extends a period to whole months, but not into the future. */
export function wholeMonths({ from, to }: Period, today: string): Period {
  const end = monthBefore(Date.parse(to), 0).to
  return { from: `${from.slice(0, 8)}01`, to: end > today && to <= today ? today : end }
}

export const formatPeriod = ({ from, to }: Period): string =>
  [...new Set([from, to])].map((day) => new Date(day).toLocaleDateString('en-GB', { dateStyle: 'long', timeZone: 'UTC' })).join(' to ')

/** The length of one bar of the chart. */
export const INTERVALS = { hour: 'Hour', day: 'Day', month: 'Month' }
export type Interval = keyof typeof INTERVALS

/** Shortens a period to its last days, because the gateway reports at most a week by the hour. */
export const lastWeekOf = (period: Period): Period => ({ ...period, from: daysOf(period).at(-7) ?? period.from })

const hoursOf = (day: string) => Array.from({ length: 24 }, (_, hour) => `${day}T${String(hour).padStart(2, '0')}:00:00Z`)

/** Lists the days of a period, its months as in `2026-01`, or the starts of its hours. */
export const intervalsOf = (period: Period, interval: Interval): string[] =>
  [...new Set(daysOf(period, Infinity).flatMap((day) => (interval === 'hour' ? hoursOf(day) : interval === 'day' ? day : day.slice(0, 7))))]

/** Formats an hour, a day or a month. */
export function formatDay(day: string): string {
  if (day.length === 7) return formatMonth(day, 'short')
  const date = new Date(day).toLocaleDateString('en-GB', { day: 'numeric', month: 'short', timeZone: 'UTC' })
  return day.includes('T') ? `${date}, ${day.slice(11, 16)}` : date
}

/** Returns the times between which the calls of a period lie, or those of one of its hours, days or months. */
export function timesOf(period: Period, part = ''): Period {
  if (part.includes('T')) return { from: part, to: new Date(Date.parse(part) + DAY_MS / 24).toISOString() }
  const days = daysOf(period, Infinity).filter((day) => day.startsWith(part))
  return { from: `${days[0]}T00:00:00Z`, to: `${dayOf(Date.parse(days.at(-1) ?? period.to) + DAY_MS)}T00:00:00Z` }
}

export interface Totals { cost: number; tokens: number; input: number; cached: number; calls: number; unpriced: number; estimated: number; failed: number }

/** The share of the input tokens that the provider read from its prompt cache. */
export const cachedShare = ({ input, cached }: Totals): string => (input > 0 ? `${Math.round((100 * cached) / input)}%` : '–')

export const METRICS = {
  cost: { label: 'Cost', format: dollars },
  tokens: { label: 'Tokens', format: (count: number) => count.toLocaleString('en') },
  calls: { label: 'Counted calls', format: (count: number) => count.toLocaleString('en') },
}
export type Metric = keyof typeof METRICS

export const DIMENSIONS = { team: 'Team', person: 'Person', key: 'Key', agent: 'Agent', model: 'Model', endUser: 'End user' }
export type Dimension = keyof typeof DIMENSIONS

/** Each dimension is also a filter of the usage report and of the call log. */
export type UsageFilters = Partial<Record<Dimension, string>>

/** Adds up rows. The cost is in dollars. */
export function sumRows(rows: UsageRow[]): Totals {
  const sum = (amount: (row: UsageRow) => number) => rows.reduce((total, row) => total + amount(row), 0)
  return {
    cost: sum((row) => row.costMicros) / 1e6,
    tokens: sum((row) => row.inputTokens + row.outputTokens),
    input: sum((row) => row.inputTokens),
    cached: sum((row) => row.cachedInputTokens),
    calls: sum((row) => row.calls),
    unpriced: sum((row) => row.unpricedCalls),
    estimated: sum((row) => row.estimatedCalls ?? 0),
    failed: sum((row) => row.failedCalls),
  }
}

/** `value` is absent for the calls that have none in the dimension, such as those of no team. */
export interface Group extends Totals { name: string; value?: string; rows: UsageRow[] }

/** Groups rows by a dimension, with the largest group first. */
export function groupRows(rows: UsageRow[], dimension: Dimension | Interval, metric: Metric): Group[] {
  const groups = new Map<string, UsageRow[]>()
  for (const row of rows) {
    const name = row[dimension] || `No ${dimension === 'endUser' ? 'end user' : dimension}`
    if (!groups.has(name)) groups.set(name, [])
    groups.get(name)!.push(row)
  }
  return [...groups].map(([name, members]) => ({ name: dimension === 'key' || dimension === 'person' ? formatCaller(name) : name, value: members[0]![dimension] ?? undefined, rows: members, ...sumRows(members) })).sort((a, b) => b[metric] - a[metric] || b.calls - a.calls)
}

/** The number of groups that have a colour of their own. */
export const MAX_SERIES = 5

/** Returns the daily values of the largest groups. The other groups form one last series, so that each bar shows the day's total. */
export function dailySeries(groups: Group[], days: string[], metric: Metric, interval: Interval = 'day'): { name: string; values: number[] }[] {
  const rest = groups.slice(MAX_SERIES)
  const others = rest.length > 1 ? [{ name: `${rest.length} others`, rows: rest.flatMap(({ rows }) => rows) }] : rest
  return [...groups.slice(0, MAX_SERIES), ...others].map(({ name, rows }) => {
    const byDay = new Map(groupRows(rows, interval, metric).map((day) => [day.name, day[metric]]))
    return { name, values: days.map((day) => byDay.get(day) ?? 0) }
  })
}
