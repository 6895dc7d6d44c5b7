import { expect, it } from 'vitest'
import type { Schemas } from '../api/gateway'
import { stateOfSchedule, summarizeSchedules, type Schedule } from './scheduleState'

const AT = '2027-01-04T10:00:00Z'
const schedule = (name: string, more: Partial<Schedule>, ...statuses: Schemas['RunStatus'][]): Schedule => ({
  workflow: { namespace: 'default', name, version: '1.0.0' },
  kind: 'after',
  expression: 'PT1H',
  lastRun: 'r0',
  recentRuns: statuses.map((status, index) => ({
    id: `r${index}`,
    status,
    startedAt: AT,
    waitingFor: status === 'waiting' ? ['event /do/0/a'] : [],
  })),
  ...more,
})

it('is blocked only if its next start needs the end of a waiting run', () => {
  expect(stateOfSchedule(schedule('a', {}, 'waiting'))).toBe('blocked')
  const sleeping = { id: 'r0', status: 'waiting' as const, startedAt: AT, waitingFor: ['timer /do/0/a'] }
  expect(stateOfSchedule(schedule('a', { recentRuns: [sleeping] }))).toBe('active')
  expect(stateOfSchedule(schedule('a', {}, 'running'))).toBe('active')
  expect(stateOfSchedule(schedule('a', { nextAt: AT }, 'waiting'))).toBe('active')
  expect(stateOfSchedule(schedule('a', { pause: { at: AT, by: 'user:ada' } }, 'waiting'))).toBe('paused')
})

it('is failing until a later run completes', () => {
  expect(stateOfSchedule(schedule('a', { nextAt: AT }, 'running', 'faulted', 'completed'))).toBe('failing')
  expect(stateOfSchedule(schedule('a', { nextAt: AT }, 'completed', 'faulted'))).toBe('active')
})

it('announces only a schedule that has a start time', () => {
  const [due, busy] = [schedule('digest', { nextAt: AT }), schedule('export', {}, 'running')]
  expect(summarizeSchedules([busy, due])).toBe('Digest starts next')
  expect(summarizeSchedules([busy])).toBe('No start is planned yet')
  expect(summarizeSchedules([schedule('export', {}, 'waiting'), due])).toBe('1 schedule needs attention')
})
