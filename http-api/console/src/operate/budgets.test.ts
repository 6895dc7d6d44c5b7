import { expect, it } from 'vitest'
import { describeScope, sortUsage } from './budgets'

it('describes every form of a tenant-wide scope as everything', () => {
  expect([undefined, 'tenant', {}].map((scope) => describeScope(scope))).toEqual(['Everything', 'Everything', 'Everything'])
  expect(describeScope({ key: '*', model: 'openai/gpt-5' })).toBe('each key, model openai/gpt-5')
})

it('sorts usage by the amount that the budget limits, and otherwise by cost', () => {
  const none = { money: 0, calls: 0, tokens: 0, time: 'PT0S' }
  const row = (value: string, money: number, calls: number) => ({ value, used: { ...none, money, calls }, reserved: none, open: 0 })
  const usage = [row('idle', 0, 1), row('busy', 0, 9), row('costly', 2, 3)]
  expect(sortUsage(usage).map(({ value }) => value)).toEqual(['costly', 'busy', 'idle'])
  expect(sortUsage(usage, { calls: 10 }).map(({ value }) => value)).toEqual(['busy', 'costly', 'idle'])
})
