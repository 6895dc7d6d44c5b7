import { expect, test } from 'vitest'
import { findProgress, type Inventory } from './progress'

const empty: Inventory = { providers: [], teams: [], keys: [], answeredCalls: [], tools: [{ name: 'echo', kind: 'builtin', approvers: ['role:admin'] }], policies: [],
  retention: { configured: {}, backlog: { count: 0, more: false, overdueSeconds: 0 } } }

test('built-in tools and shadow policies complete no step', () => {
  const rules = [{ effect: 'ask' as const, tools: ['*'] }]
  expect(Object.values(findProgress({ ...empty, policies: [{ mode: 'shadow', rules }] }))).not.toContain(true)
  expect(findProgress({ ...empty, policies: [{ mode: 'enforce', rules }] }).approval).toBe(true)
})

test('a rule that asks about local tools completes the approval step', () => {
  expect(findProgress({ ...empty, policies: [{ rules: [{ effect: 'ask', localTools: ['*'] }] }] }).approval).toBe(true)
})
