import { expect, it } from 'vitest'
import type { Schemas } from '../api/gateway'
import { correction, deletions } from './memories'

const memory = (more: object) => ({ id: 7, importance: 0.9, ...more }) as Schemas['Memory']

it('keeps the expiry and the importance in a correction', () => {
  expect(correction(memory({ expires: '1970-01-01T00:01:00Z' }), 'New', 0)).toEqual({ text: 'New', importance: 0.9, keep: 'PT60S', supersedes: 7 })
  expect(correction(memory({}), 'New').keep).toBeUndefined()
})

it('says how many copies a deletion removes', () => {
  const items = [{ id: 1 }, { id: 2 }]
  expect(deletions(memory({ duplicates: { count: 2, items } }))).toEqual({ 'Only this copy': [7], 'All 3 copies': [7, 1, 2] })
  expect(deletions(memory({ duplicates: { count: 9, items } }))).toHaveProperty(['3 of the 10 copies'])
})
