import { expect, it } from 'vitest'
import { about, captions, dollars, labelRows, sections, taskValues, trialOf } from './runs'

it('shows a short run ID in full and only the end of a long one', () => {
  expect(about({ id: 'refund-1003', labels: {} })).toBe('Run refund-1003')
  expect(about({ id: '0198c5f2-7b1e-7c3a-9d40-52e6cb9a2285', labels: {} })).toBe('Run …cb9a2285')
})

it('titles a job with its name and any other run with its workflow', () => {
  const run = (namespace: string, name: string) => ({ id: 'nightly.job', labels: { job: 'nightly' }, workflow: { namespace, name, version: '1.0.0' } })
  const definition = { document: { title: 'Shared title' } }
  expect(captions(run('signalbox', 'job'), definition)).toEqual({ title: 'nightly', subtitle: 'Run nightly.job' })
  expect(captions(run('billing', 'refund'), definition)).toEqual({ title: 'Shared title', subtitle: 'nightly' })
})

it('shows the input of a task, and its result once it has completed', () => {
  const input = { idle: 'PT24H', entryPoint: { name: 'answer' }, input: { order: 4711 } }
  expect(taskValues({ status: 'waiting', input })).toEqual([{ title: 'Input', value: { order: 4711 } }])
  expect(taskValues({ status: 'completed', input, output: { calls: 2, output: false } })[1]).toEqual({ title: 'Result', value: false })
})

it('labels a paused run that waits for nothing else as paused', () => {
  expect(sections({ status: 'suspended', waitingFor: [] } as never, undefined)).toEqual([{ name: 'Paused', state: 'waits' }])
})

it('shows the status of a run whose workflow the user may not read', () => {
  expect(sections({ status: 'completed', waitingFor: [] } as never, undefined)).toEqual([{ name: 'Completed', state: 'done' }])
  expect(sections({ status: 'waiting', waitingFor: ['approval /do/0/pay'] } as never, undefined)).toEqual([{ name: 'Awaiting approval', state: 'asks' }])
  expect(sections({ status: 'faulted', waitingFor: [] } as never, undefined, ['/do/1/ship'])).toEqual([{ name: 'Failed', state: 'failed' }])
})

it('says that a run is frozen while a freeze holds its call', () => {
  const frozen = { status: 'running', waitingFor: ['freeze /do/1/look'] }
  const definition = { do: [{ plan: {} }, { look: {} }, { report: {} }] }
  expect(sections(frozen as never, definition, ['/do/1/look'])).toEqual([{ name: 'Plan', state: 'done' }, { name: 'Frozen at “Look”', state: 'waits' }, { name: 'Report', state: 'ahead' }])
  expect(sections(frozen as never, definition, [])).toEqual([{ name: 'Frozen', state: 'waits' }])
  expect(sections(frozen as never, undefined)).toEqual([{ name: 'Frozen', state: 'waits' }])
  expect(sections({ ...frozen, waitingFor: [...frozen.waitingFor, 'approval /do/1/look'] } as never, undefined)).toEqual([{ name: 'Awaiting approval', state: 'asks' }])
})

it('keeps the fractions of a cent in an amount below one dollar', () => {
  expect([0, 0.000012, 0.0032, 0.025, 0.4, 1234.567].map(dollars)).toEqual(['$0.00', '$0.000012', '$0.0032', '$0.025', '$0.40', '$1,234.57'])
})

it('finds the trial of a job or a message, but not that of a child run or of a name that a user chose', () => {
  const evaluation = '6b31e26a0123456789abcdef'
  expect(['t12a1.job', 'b3000-t12a2p.job', 't12a1.turn2'].map((end) => trialOf(`eval-${evaluation}-${end}`))).toEqual(Array.from({ length: 3 }, () => ({ evaluation, number: 12 })))
  expect([`eval-${evaluation}-t12a1.judge1`, 'eval-prompts-t1a1.job'].map(trialOf)).toEqual([undefined, undefined])
})

it('words the labels of a schedule, and leaves out those of the gateway', () => {
  const describe = (labels: Record<string, string>) => about({ id: 'r1', labels })
  expect(describe({ due: '2020-01-04T12:31:22.611Z', schedule: 'every' })).toMatch(/^Scheduled for \d Jan 2020, \d\d:\d\d:22$/)
  expect(describe({ parent: 'r0', 'signalbox.parent-attempt': '2', 'crew.chat': 'true' })).toBe('Part of another run')
  expect(describe({ customer: 'Ada', 'signalbox.task': 'refund', 'mcp.owner': 'user:bo' })).toBe('Ada, refund')
})

it('the details of a scheduled run show its time in words', () => {
  expect(labelRows({ schedule: 'every', due: '2020-03-04T12:00:00.611Z', 'signalbox.replay': 'r1', shop: 'Oslo' }))
    .toEqual([['Scheduled for', expect.stringMatching(/^4 Mar 2020, /)], ['shop', 'Oslo']])
})
