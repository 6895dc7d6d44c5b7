import { expect, test } from 'vitest'
import { allows, matchesPattern } from './grants'

test('a star matches any text, and nothing else is special', () => {
  expect(matchesPattern('model:*/gpt-*:call', 'model:openai/gpt-5:call')).toBe(true)
  expect(matchesPattern('run:*:read', 'run:read')).toBe(false)
  expect(matchesPattern('tool:a.b:call', 'tool:axb:call')).toBe(false)
})

test('administration needs an administrative grant in every namespace', () => {
  expect(allows([{ namespace: '*', permission: '*' }], 'admin:key:read')).toBe(false)
  expect(allows([{ namespace: 'hr', permission: 'admin:*' }], 'admin:key:read')).toBe(false)
  expect(allows([{ namespace: '*', permission: 'admin:*' }], 'admin:key:read')).toBe(true)
  expect(allows([{ namespace: 'hr', permission: 'run:*' }], 'run:read')).toBe(true)
})
