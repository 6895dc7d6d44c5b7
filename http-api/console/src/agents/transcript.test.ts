import { expect, it } from 'vitest'
import { resultOf, stateOf, type Turn } from './transcript'

const turn = (role: string, key: string, more: object = {}) => ({ at: '', role, content: '', tool: 'refund', metadata: { key, callId: 'm0001t001', ...more } }) as Turn
const secondCall = (...later: Turn[]) => stateOf(resultOf([turn('agent', 'k1'), turn('tool', 'k1'), turn('agent', 'k2'), ...later], 2))

it('does not show the result of an earlier message for a call that waits', () => {
  expect(secondCall()).toBe('running')
})

it('shows each call with its own outcome', () => {
  expect(secondCall(turn('tool', 'k2'))).toBe('done')
  expect(secondCall(turn('tool', 'k2', { outcome: 'failed' }))).toBe('failed')
  expect(secondCall(turn('tool', 'k2', { outcome: 'unknown' }))).toBe('unknown')
})

it('shows a call as unknown if its turn ended first', () => {
  expect(secondCall(turn('agent', 'k2', { callId: undefined, failed: true }), turn('tool', 'k3'))).toBe('unknown')
})
