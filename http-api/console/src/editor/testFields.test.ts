import { expect, it } from 'vitest'
import { withDeclaredTypes } from './testFields'

it('converts an input that was entered before its type changed', () => {
  const schema = { properties: { amount: { type: 'number' }, order: { type: 'string' }, count: { type: 'integer' } } }
  expect(withDeclaredTypes({ amount: '900', order: 7, count: 'many' }, schema)).toEqual({
    amount: 900,
    order: '7',
    count: 'many',
  })
  expect(withDeclaredTypes(undefined, schema)).toBeUndefined()
})
