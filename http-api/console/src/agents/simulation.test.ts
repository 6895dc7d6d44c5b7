import { expect, it } from 'vitest'
import { chatSimulation } from './simulation'

it('simulates a call with the roles of the user and the workflow of a chat', () => {
  expect(chatSimulation({ principal: 'user:admin', roles: ['admin'] }, 'support', 'refund'))
    .toMatchObject({ principal: 'user:admin', roles: ['admin'], context: { namespace: 'signalbox', workflow: 'ask-agent' } })
})
