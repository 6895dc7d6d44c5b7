import { expect, it } from 'vitest'
import type { Schemas } from '../api/gateway'
import { toBudget, toDraft } from './budgetDraft'
import { budgetTitle, currentUsage, describeLimits, describeScope, remainders, sortUsage } from './budgets'

it('describes every form of a tenant-wide scope as everything', () => {
  expect([undefined, 'tenant', {}].map((scope) => describeScope(scope))).toEqual(['Everything', 'Everything', 'Everything'])
  expect(describeScope({ key: '*', model: 'openai/gpt-5' })).toBe('each key, model openai/gpt-5')
})

it('puts the derived name of a team’s budget into words, and leaves other names alone', () => {
  expect(['team:support:service:support:helpdesk:month', 'team:a.b:member:week', 'team:ads', 'nightly'].map(budgetTitle))
    .toEqual(['The cap of support/helpdesk', 'The allowance of each member of a.b', 'The budget of the team ads', 'nightly'])
})

it('sorts usage by the amount that the budget limits, and otherwise by cost', () => {
  const none = { money: 0, calls: 0, tokens: 0, time: 'PT0S' }
  const row = (value: string, money: number, calls: number) => ({ value, used: { ...none, money, calls }, reserved: none, open: 0 })
  const usage = [row('idle', 0, 1), row('busy', 0, 9), row('costly', 2, 3)]
  expect(sortUsage(usage).map(({ value }) => value)).toEqual(['costly', 'busy', 'idle'])
  expect(sortUsage(usage, { calls: 10 }).map(({ value }) => value)).toEqual(['busy', 'costly', 'idle'])
})

it('writes periods in plain words', () => {
  expect(describeLimits({ limits: { money: 50 }, period: 'PT720H', rate: { calls: 1, per: 'PT1M' } })).toBe('$50.00 per 30 days; 1 call per minute')
  expect(describeLimits({ limits: { time: 'PT1H30M' }, period: 'P1M', timeZone: 'UTC' })).toBe('1 hour 30 minutes per month')
})

it('counts reservations as used, but not the usage of an earlier period', () => {
  const amounts = { money: 20, calls: 1, tokens: 0, time: 'PT0S' }
  const usage = { used: amounts, reserved: amounts, open: 1, until: '2026-02-01T00:00:00Z' }
  expect(remainders({ money: 50, calls: 0 }, usage).map(({ left, share }) => [left, share])).toEqual([['$10.00', 0.8], ['0 calls', 1]])
  expect(currentUsage([usage], Date.parse(usage.until))).toEqual([])
})

it('saves an unchanged form as the same budget', () => {
  const budget: Schemas['Budget'] = {
    scope: { key: 'service:a', model: 'ollama/llama3:8b' }, limits: { money: 0, time: 'PT90S' }, period: 'P2W', timeZone: 'Asia/Tokyo',
    rate: { calls: 2, tokens: 500, per: 'PT10S', burst: 9 }, concurrency: 3, warn: { channels: ['ops'], percent: 70 }, unpriced: 'refuse', onLimit: 'wait',
  }
  expect(toBudget(toDraft(budget), { ...budget, version: '3' })).toEqual(budget)
  expect(() => toBudget({ ...toDraft(budget), scope: ['team:a', 'team:b'] })).toThrow('only one team')
})
