import { expect, test } from 'vitest'
import { describeWaitingRuns, parseConsentWait, parseContinuation } from './consent'

test('a wait names its server and its principal', () => {
  expect(parseConsentWait('connection:tracker/service:ops/bot')).toEqual({ server: 'tracker', principal: 'service:ops/bot' })
  expect(parseConsentWait('budget:ops/daily')).toBeUndefined()
})

test('a warning counts the waiting runs and names their service', () => {
  expect(describeWaitingRuns('tracker', 1)).toContain('1 run is waiting for your account at tracker.')
  expect(describeWaitingRuns('wiki', 2)).toContain('2 runs are waiting for your account at wiki.')
})

test('only the steps of a consent are continued', () => {
  expect(parseContinuation('/connect/tracker?for=1')?.server).toBe('tracker')
  expect(parseContinuation('/v1/connections/return/tracker?code=1')).toEqual({ path: '/v1/connections/return/tracker?code=1' })
  for (const path of [null, '//example.com/connect/a', '/connect/../keys', '/v1/connections/return/../keys?', '/connect/a/../../keys']) expect(parseContinuation(path)).toBeUndefined()
})
