import { expect, it } from 'vitest'
import { describeEvent, describeStatus, type Run } from './describe'
import type { HistoryEvent } from './history'
import { describeNotices } from './notices'

const noticed = (notice: string, target: string) => ({ type: 'job.noticed', task: '/do/0/job', data: { target, facts: { notice } } }) as unknown as HistoryEvent

it('tells a call that may be a duplicate from one that was not made again', () => {
  expect(describeEvent(noticed('MAY_REPEAT', 'pay'))?.what).toContain('done twice')
  expect(describeEvent(noticed('REPLAYED', 'pay'))?.what).toContain('did not call pay again')
  expect(describeNotices([noticed('REPLAYED', 'mail'), noticed('MAY_REPEAT', 'pay'), noticed('MAY_REPEAT', 'pay')]))
    .toEqual([expect.stringMatching(/done twice.* called pay although/), expect.stringMatching(/not made again.* for mail with/)])
  expect(describeNotices([])).toEqual([])
})

it('does not say that a job with a notice needs no action', () => {
  const run = { workflow: { namespace: 'signalbox', name: 'job' }, labels: { job: 'nightly' }, status: 'running', startedAt: '2026-01-01T00:00:00Z', waitingFor: [], currentTasks: [] } as unknown as Run
  expect(describeStatus(run, undefined, Date.parse(run.startedAt), false).lead).toContain('No action is needed')
  expect(describeStatus(run, undefined, Date.parse(run.startedAt), true).lead).not.toContain('No action is needed')
})
