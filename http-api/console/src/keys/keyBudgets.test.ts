import { expect, test } from 'vitest'
import { findKeyBudgets } from './keyBudgets'

const SCOPES = {
  team: { team: 'support' }, otherTeam: { team: 'sales' }, eachTeam: { team: '*' }, eachKey: { key: '*', team: '*' },
  own: { key: 'user:ada' }, oneModel: { team: 'support', model: 'a/b' }, tenant: {},
}
const BUDGETS = Object.entries(SCOPES).map(([name, scope]) => ({ name, scope, limits: { money: 5 }, onLimit: 'fail' as const }))
const found = (principal: string) => findKeyBudgets(BUDGETS, principal).map(({ budget, counter }) => [budget.name, counter])

test('a key is shown with the budgets of its principal and its team, and with its own counter', () => {
  expect(found('service:support/bot')).toEqual([['team', undefined], ['eachTeam', 'support'], ['eachKey', 'support,service:support/bot']])
  expect(found('user:ada')).toEqual([['own', undefined]])
})
