import { expect, it } from 'vitest'
import { moment, span } from './time'

it('formats durations', () => {
  expect([2, 1_940, 41_000, 680_000, 11_040_000, 90_000_000, 190_000_000].map(span)).toEqual(['2 ms', '1.9 s', '41 s', '11 min', '3 h 04 min', '1 day', '2 days'])
})

it('formats timestamps relative to today', () => {
  const now = new Date(2026, 11, 22, 12)
  const at = (day: number, hour: number) => moment(new Date(2026, 11, day, hour, 30).toISOString(), now)
  expect([at(22, 16), at(23, 9), at(21, 9), at(24, 9)]).toEqual(['16:30', 'tomorrow at 09:30', 'yesterday at 09:30', '24 December'])
})
