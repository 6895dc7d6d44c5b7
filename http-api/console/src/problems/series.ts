import type { Schemas } from '../api/gateway'
import { dollars } from '../ui/runs'
import { span } from '../ui/time'

export const HOUR = 3_600_000

/** The figures of the interval that begins at `start`. Latency and cost are means of the successful calls. */
export interface Interval {
  start: number
  calls: number
  failures: number
  affected: number
  latencyMs?: number
  costMicros?: number
}

const count = (value: number) => value.toLocaleString('en')

export const MEASURES = {
  calls: { label: 'Calls', format: count },
  failures: { label: 'Failed calls', format: count },
  affected: { label: 'Affected runs', format: count },
  latencyMs: { label: 'Mean latency', format: span },
  costMicros: { label: 'Mean cost of a call', format: (micros: number) => dollars(micros / 1e6) },
}

export type Measure = keyof typeof MEASURES

export function formatMeasure(interval: Interval, measure: Measure): string {
  const value = interval[measure]
  return value === undefined ? '–' : MEASURES[measure].format(value)
}

interface Period {
  from: number
  to: number
  step: number
}

/** Returns every interval of a period, including the empty ones that the gateway leaves out. */
export function toIntervals(
  { from, to, step }: Period,
  points: Schemas['ActivityPoint'][],
  affected: { at: string; runs: number }[] = [],
): Interval[] {
  const indexOf = (time: number) => Math.floor(time / step)
  const figures = new Map(points.map(({ at, ...rest }) => [indexOf(Date.parse(at)), rest]))
  const runs = new Map(affected.map((each) => [indexOf(Date.parse(each.at)), each.runs]))
  return Array.from({ length: indexOf(to) - indexOf(from) + 1 }, (_, offset) => {
    const index = indexOf(from) + offset
    return { start: index * step, calls: 0, failures: 0, affected: runs.get(index) ?? 0, ...figures.get(index) }
  })
}

/** Returns the hours of the last day. The browser's clock can differ from the gateway's, so no point is left out. */
export function toHours(points: Schemas['ActivityPoint'][], now: number): Interval[] {
  const times = points.map(({ at }) => Date.parse(at))
  return toIntervals({ from: Math.min(now - 23 * HOUR, ...times), to: Math.max(now, ...times), step: HOUR }, points)
}
