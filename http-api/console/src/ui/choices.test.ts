import { expect, test } from 'vitest'
import { matchChoices, resolveChoice } from './choices'

const choices = [{ value: 'openai/gpt-5-mini' }, { value: 'openai/gpt-5' }, { value: 'P1M', label: 'Calendar month' }]
const found = (search: string, allowCustom = false) => matchChoices(choices, search, allowCustom).map(({ value }) => value)

test('a search finds every word, and lists an exact match first', () => {
  expect(found('MINI openai')).toEqual(['openai/gpt-5-mini'])
  expect(found('openai/gpt-5', true)).toEqual(['openai/gpt-5', 'openai/gpt-5-mini'])
  expect(found('month', true)).toEqual(['P1M', 'month'])
})

test('unknown text becomes a value only where custom values are allowed', () => {
  expect(resolveChoice(choices, 'Calendar month', false)).toBe('P1M')
  expect(resolveChoice(choices, 'gpt', false)).toBeUndefined()
  expect(resolveChoice(choices, ' gpt ', true)).toBe('gpt')
})
