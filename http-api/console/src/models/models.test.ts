import { expect, test } from 'vitest'
import { findUnpriced } from './modelCatalog'
import { toPriceRows, toPrices } from './priceRows'
import { moveUp, positions, removeRow, toRows } from './routeSteps'

test('models without a price are found behind routes and patterns', () => {
  const catalog = { priced: ['a/one', 'free/*'], offered: ['a/one', 'a/two'], routes: [{ name: 'fast', models: [{ model: 'a/one' }, { model: 'b/x' }] }] }
  expect(findUnpriced(catalog, ['route/fast', 'a/*', 'free/any', 'a/one-2026-01-31'])).toEqual(['b/x', 'a/two'])
})

test('the price table keeps the rates that it does not show, and refuses half a price', () => {
  const prices = { large: { input: 0.0000005, output: 15, cacheWrite: 3.75 } }
  const [row] = toPriceRows(prices)
  expect(toPrices([row!])).toEqual(prices)
  expect(() => toPrices([{ ...row!, output: '' }])).toThrow('needs an input price and an output price')
  expect(() => toPrices([row!, row!])).toThrow('two prices')
})

test('the rows of a route keep which models share their traffic', () => {
  const rows = toRows([{ model: 'c', order: 7 }, { model: 'a', order: 0 }, { model: 'd', order: 7, weight: 3 }])
  expect([rows.map(({ target }) => target.model), positions(rows)]).toEqual([['a', 'c', 'd'], [0, 1, 1]])
  expect(moveUp(rows, 1).map(({ target }) => target.model)).toEqual(['c', 'a', 'd'])
  expect(positions(removeRow(rows, 1))).toEqual([0, 1])
})
