import { expect, it } from 'vitest'
import { chatSimulation, generalDecision } from './simulation'

it('simulates a call with the roles of the user and the workflow of a chat', () => {
  expect(chatSimulation({ principal: 'user:admin', roles: ['admin'] }, 'support', 'refund'))
    .toMatchObject({ principal: 'user:admin', roles: ['admin'], context: { namespace: 'signalbox', workflow: 'ask-agent' } })
})

it('calls a tool denied only if no condition could let a call pass', () => {
  const own = { rule: 'policy:own', effect: 'deny', mode: 'enforce', applies: true, conditional: true }
  const denied = (rule: string, ...rules: (typeof own)[]) => generalDecision({ decision: 'deny', rule, rules })
  expect(denied('policy:own', own)).toBe('depends')
  expect(denied('policy:default-deny', { ...own, effect: 'allow', applies: false })).toBe('depends')
  expect(denied('policy:own', own, { ...own, rule: 'policy:never', conditional: false })).toBe('deny')
  expect(denied('tool-known', own)).toBe('deny')
})
