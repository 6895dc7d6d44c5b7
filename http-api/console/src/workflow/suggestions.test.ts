import { expect, test } from 'vitest'
import { suggestions } from './suggestions'

test('only an approval replaces an input with its own value', () => {
  const input = [{ step: null, schema: { properties: { order: {}, amount: {} } } }]
  const data = { properties: { amount: {} } }
  const after = (more: object): string[] =>
    suggestions([{ step: 'ask', schema: { properties: { data, ...more } } }], input).map(({ path }) => path)
  expect(after({ decisions: {} })).toEqual(['.data.amount', '.decisions', '$workflow.input.order'])
  expect(after({})).toContain('$workflow.input.amount')
})
