import { expect, test } from 'vitest'
import { isUnder, prefixOf } from './prefix'

test('the prefix is the path in front of the assets', () => {
  expect(prefixOf('https://example.com/assets/index-1.js')).toBe('')
  expect(prefixOf('https://example.com/team/assets/gw/assets/index-1.js')).toBe('/team/assets/gw')
  expect(prefixOf('http://localhost:5173/src/api/prefix.ts')).toBe('')
})

test('a path is under the prefix only if whole segments match', () => {
  expect(['/gw', '/gw/runs', '/gwx', '/'].map((path) => isUnder(path, '/gw'))).toEqual([true, true, false, false])
  expect(isUnder('/runs', '')).toBe(true)
})
