import { expect, test } from 'vitest'
import { mayOpenConversation } from './access'

const permissions = [{ namespace: '*', permission: 'thread:read' }]
const lead = { principal: 'user:lead', permissions, teams: [{ name: 'search', lead: true }], separation: 'teams' as const, administrator: false, auditor: false }
const callOf = (caller: string) => ({ caller, team: 'search', thread: 'thread' })

test('a lead is offered the conversations of the team’s services, but not those of its people', () => {
  expect(['user:lead', 'service:search/bot', 'user:member'].map((caller) => mayOpenConversation(lead, callOf(caller)))).toEqual([true, true, false])
  expect(mayOpenConversation({ ...lead, auditor: true }, callOf('user:member'))).toBe(true)
  expect(mayOpenConversation({ ...lead, permissions: [] }, callOf('user:lead'))).toBe(true)
})
