import { expect, it } from 'vitest'
import { byAmount, describeFilter, describeTotal, nextOrder, sortRows, toValues } from './listState'

it('says when a count is only a lower bound', () => {
  expect(describeTotal({ count: 1, isExact: true }, 'run')).toBe('1 run')
  expect(describeTotal({ count: 10_000, isExact: true }, 'run')).toBe('10,000 runs')
  expect(describeTotal({ count: 10_000, isExact: false }, 'run')).toBe('More than 10,000 runs')
  expect(describeTotal({ count: 25, isExact: false }, 'run')).toBe('At least 25 runs')
})

it('keeps every filter of the address as text, and names an unknown one', () => {
  expect(toValues({ status: 429, lostCache: true, q: '', team: undefined, theme: 'dark' })).toEqual({
    status: '429',
    lostCache: 'true',
  })
  expect([describeFilter('lostCache', 'true'), describeFilter('endUser', 'ada')]).toEqual([
    'Lost cache',
    'End user: ada',
  ])
})

it('sorts by the largest first, and reverses the order on the next click', () => {
  const cost = byAmount('cost', 'Costliest', 'Cheapest')
  expect(['-time', '-cost', 'cost'].map((order) => nextOrder(cost, order))).toEqual(['-cost', 'cost', '-cost'])
})

it('puts rows without a value last in both directions', () => {
  const sort = (order: string) => sortRows([{ n: 10 }, {}, { n: 9 }], order, ({ n }) => n).map(({ n }) => n)
  expect(sort('n')).toEqual([9, 10, undefined])
  expect(sort('-n')).toEqual([10, 9, undefined])
})
