import { describe, expect, it } from 'vitest'
import { isOver, summarize, type CallState, type HistoryEvent } from './history'
import { describeEvent } from './describe'

const at = (second: number) => new Date(Date.UTC(2026, 11, 22, 9, 0, second)).toISOString()
const events = (...given: [string, string, Record<string, unknown>?, CallState?][]): HistoryEvent[] => given.map(([type, task, data = {}, callState], i) => ({ seq: i + 1, time: at(i), type, task, data, callState }))

describe('a history summarized as steps', () => {
  it('shows a step as awaiting approval until the quorum is reached', () => {
    const asked = events(['task.started', '/do/0/ask'], ['approval.requested', '/do/0/ask', { approvalId: 'a' }, 'awaitingDecision'], ['approval.decided', '/do/0/ask', { approvalId: 'a', settled: false }, 'awaitingDecision'])
    expect(summarize(asked).steps.get('/do/0/ask')?.state).toBe('asks')
    const agreed = [...asked, { ...events(['approval.decided', '/do/0/ask', { approvalId: 'a', settled: true }, 'requested'])[0]!, time: at(9) }]
    expect(summarize(agreed).steps.get('/do/0/ask')?.state).toBe('running')
    expect(summarize(agreed).people).toBe(8_000)
  })

  it('never shows a rejected or expired approval as completed', () => {
    const after = (state: CallState, id = 2) => summarize(events(['task.started', '/do/0/ask', { id: 2 }], ['approval.decided', '/do/0/ask', { id }, state], ['task.completed', '/do/0/ask', { id: 2 }])).steps.get('/do/0/ask')?.state
    expect([after('rejected'), after('expired'), after('requested'), after('expired', 3)]).toEqual(['rejected', 'rejected', 'done', 'done'])
  })

  it('shows a step in the state of the call for which it waits', () => {
    const history = events(
      ['task.started', '/do/0/ask', { id: 2 }], ['tool.held', '/do/0/ask', { id: 4 }, 'unknown'],
      ['tool.returned', '/do/0/ask', { id: 5, settledBy: 'answer' }, 'succeeded'], ['tool.unknown', '/do/0/ask', { id: 4, settledBy: 'policy' }, 'unknown'],
    )
    expect([2, 3, 4].map((length) => summarize(history.slice(0, length)).steps.get('/do/0/ask')?.state)).toEqual(['unknown', 'unknown', 'running'])
  })

  it('ignores a late result for a step that has ended', () => {
    const { steps } = summarize(events(['task.started', '/do/0/pay'], ['task.cancelled', '/do/0/pay'], ['tool.unknown', '/do/0/pay', { key: 'k', why: 'lost' }, 'unknown']))
    expect(steps.get('/do/0/pay')?.state).toBe('skipped')
  })

  it('shows a retried call once, with its outcome', () => {
    const { calls } = summarize(events(
      ['tool.called', '/do/0/pay', { key: 'k', target: 'bank.transfer', attempt: 1 }], ['tool.unknown', '/do/0/pay', { key: 'k', why: 'no answer' }],
      ['tool.called', '/do/0/pay', { key: 'k', target: 'bank.transfer', attempt: 2 }], ['tool.returned', '/do/0/pay', { key: 'k', outcome: { outcome: 'succeeded', result: { id: 7 } } }],
    ))
    expect(calls).toMatchObject([{ key: 'k', attempts: 2, state: 'succeeded', answer: { id: 7 }, at: at(0) }])
  })

  it('has the idempotency key of the last attempt, which a restore can change', () => {
    const { calls } = summarize(events(['tool.called', '/do/0/book', { key: 'a' }], ['tool.called', '/do/1/pay', { key: 'b', idempotencyKey: 'c' }], ['tool.called', '/do/1/pay', { key: 'b', idempotencyKey: 'd' }], ['tool.called', '/do/2/ship', { key: 'e', idempotencyKey: 'f', code: 'restored' }]))
    expect(calls.map((it) => it.idempotencyKey)).toEqual(['a', 'd', undefined])
  })

  it('shows the state that the gateway reports for a call', () => {
    const [sent, rejected] = events(['tool.called', '/do/0/pay', { id: 2, key: 'k' }], ['approval.decided', '/do/0/pay', { id: 2 }])
    expect(summarize([{ ...sent!, callState: 'sent' }, { ...rejected!, callState: 'rejected' }]).calls).toMatchObject([{ state: 'rejected' }])
  })

  it('shows the reply of a model as the output of its step', () => {
    const { steps } = summarize(events(
      ['task.created', '/do/0/ask', { id: 2, parent: 1, shape: 'CALL' }], ['task.started', '/do/0/ask', { id: 2 }],
      ['model.returned', '/do/0/ask', { id: 2, outcome: { outcome: 'succeeded', result: { text: 'Hello' } } }], ['task.completed', '/do/0/ask', { id: 2 }],
    ))
    expect(steps.get('/do/0/ask')?.output).toEqual({ text: 'Hello' })
  })

  it('is over when the run has ended, unless the run was retried', () => {
    const failed = events(['workflow.started', ''], ['workflow.faulted', ''])
    expect(isOver(failed)).toBe(true)
    expect(isOver([...failed, ...events(['workflow.retried', ''])])).toBe(false)
    expect(isOver([...failed, ...events(['workflow.erased', ''])])).toBe(true)
  })

  it('reports the approver, the channel and the reason', () => {
    expect(describeEvent(events(['approval.decided', '/do/0/ask', { vote: { by: 'user:jana', decision: 'approve', via: 'slack:finance', reason: 'Matches the order.' } }])[0]!)).toEqual({ who: 'jana', what: 'approved via slack: “Matches the order.”' })
  })
})
