import { expect, test } from 'vitest'
import { planTeamKey, teamOf, type Existing, type TeamKeyInput } from './teamKey'

const input: TeamKeyInput = { team: 'support', keyName: '', models: ['openai/gpt-5', 'route/fast'], money: '$50', period: 'P1M', refuseUnpriced: false }
const plan = (change: Partial<TeamKeyInput>, existing: Partial<Existing> = {}) => planTeamKey({ ...input, ...change }, { roles: [], budgets: [], keys: [], ...existing })
const permissions = ['model:openai/gpt-5:call', 'model:route/fast:call']

test('a team key gets a role with only its models, and a budget for the whole team', () => {
  expect(plan({ keyName: 'bot' })).toMatchObject({
    budget: { name: 'team-support', body: { scope: { team: 'support' }, limits: { money: 50 }, period: 'P1M' } },
    role: { name: 'key-support.bot', body: { permissions } },
    key: { principal: 'service:support/bot', roles: ['key-support.bot'] },
  })
  expect(['service:support/bot', 'service:support:bot', 'user:support'].map(teamOf)).toEqual(['support', undefined, undefined])
})

test('a further key changes neither the budget nor the role of an earlier one', () => {
  const second = plan({}, { budgets: [{ name: 'b', onLimit: 'fail', scope: { team: 'support' }, limits: { money: 9 } }], keys: [{ principal: 'service:x', roles: ['key-support'] }] })
  expect([second.budget, second.role.name]).toEqual([undefined, 'key-support-2'])
  expect(() => plan({}, { budgets: [{ name: 'team-support', onLimit: 'fail', scope: {} }] })).toThrow('exists')
})

test('scopes keep other roles from widening the key', () => {
  expect(plan({}).key.scopes).toBeUndefined()
  for (const role of [{ name: 'member' }, { name: 'ops', members: ['service:support'] }]) expect(plan({}, { roles: [role] }).key.scopes).toEqual([...permissions, 'mcp:*'])
})

test.each([{ money: '50,00' }, { money: '-1' }, { models: [] }, { models: ['*'] }, { models: ['call'] }, { team: 'a/b' }])('%o is refused', (change) => {
  expect(() => plan(change)).toThrow(/Budget|model|Team/)
})
