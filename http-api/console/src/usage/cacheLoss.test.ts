import { expect, test } from 'vitest'
import { findCacheLosses, missesCache } from './cacheLoss'
import { groupRows, sumRows, type UsageRow } from './report'

/** Each pair has the input and the cached tokens of the ten calls of one hour. */
const hoursOf = (agent: string, ...hours: [number, number][]) =>
  hours.map(
    ([input, cached], index) =>
      ({
        agent,
        hour: `2028-01-02T0${index}:00:00Z`,
        calls: 10,
        inputTokens: 10 * input,
        cachedInputTokens: 10 * cached,
        outputTokens: 100,
      }) as UsageRow,
  )

test('a loss of cache hits is dated, and neither longer prompts nor a recovery count as one', () => {
  const rows = [
    ...hoursOf('lost', [2000, 1800], [2000, 1800], [2000, 0], [2000, 0]),
    ...hoursOf('longer', [2000, 1800], [40_000, 1800]),
    ...hoursOf('recovered', [2000, 0], [2000, 1800]),
    ...hoursOf('never', [2000, 0], [9000, 0]),
  ]
  const losses = findCacheLosses(groupRows(rows, 'agent', 'calls'), 'hour')
  expect(losses.map(({ group, since }) => [group.name, since])).toEqual([['lost', '2028-01-02T02:00:00Z']])
})

test('only a group with a low share of cached input has misses to list', () => {
  expect(missesCache(sumRows(hoursOf('lost', [2000, 1800], [2000, 0])))).toBe(true)
  expect(missesCache(sumRows(hoursOf('healthy', [2000, 1800])))).toBe(false)
  expect(missesCache(sumRows(hoursOf('tiny', [50, 0])))).toBe(false)
})
