import { describe, expect, it } from 'vitest'
import type { HistoryEvent } from '../run/history'
import { fromJob, fromThread, type TranscriptCall } from './fromThread'
import { journalCalls } from './journal'
import { toolCalls, type Entry } from './model'
import { extend, type ThreadWindow } from './threadWindow'

const AT = '2026-03-01T12:00:00Z'

/** Builds a thread in which each call continues the one before it. */
function thread(...calls: { messages: unknown[]; response?: object; [field: string]: unknown }[]): TranscriptCall[] {
  let shared = 0
  return calls.map((call, i) => {
    const position = { sharedMessages: shared, addedMessages: call.messages.length, continues: i > 0 ? `c${i - 1}` : undefined }
    shared += call.messages.length
    return { id: `c${i}`, startedAt: AT, model: 'm', status: 200, content: 'kept', ...position, ...call } as unknown as TranscriptCall
  })
}

const outline = (entries: Entry[]) => entries.map(({ role, parts }) => `${role}: ${parts.map((part) => (part.type === 'tool' ? part.outcome : 'text' in part ? part.text : part.type)).join(', ')}`)
const chat = (message: object) => ({ choices: [{ message }] })
const user = (content: string) => ({ role: 'user', content })
const asks = { role: 'assistant', tool_calls: [{ id: 'call_1', function: { name: 'refund', arguments: '{"order":1}' } }] }
const claims = (content: string) => ({ role: 'tool', tool_call_id: 'call_1', content })

const anthropicCall = { role: 'assistant', content: [{ type: 'tool_use', id: 't', name: 'refund', input: { order: 1 } }] }
const responsesCall = { type: 'function_call', call_id: 't', name: 'refund', arguments: '{"order":1}' }
const geminiCall = { role: 'model', parts: [{ functionCall: { name: 'refund', args: { order: 1 } } }] }

it.each(Object.entries({
  chat: thread(
    { system: [{ role: 'system', content: 'Be brief.' }], messages: [user('Refund')], response: chat(asks) },
    { messages: [asks, claims('paid')], response: chat({ content: 'Done.' }) }),
  anthropic: thread(
    { system: [{ type: 'text', text: 'Be brief.' }], messages: [user('Refund')], response: anthropicCall },
    { messages: [anthropicCall, { role: 'user', content: [{ type: 'tool_result', tool_use_id: 't', content: 'paid' }] }], response: { content: [{ type: 'text', text: 'Done.' }] } }),
  responses: thread(
    { system: ['Be brief.'], messages: ['Refund'], response: { output: [responsesCall] } },
    { messages: [{ type: 'reasoning', summary: [] }, responsesCall, { type: 'function_call_output', call_id: 't', output: 'paid' }], response: { output: [{ type: 'message', role: 'assistant', content: [{ type: 'output_text', text: 'Done.' }] }] } }),
  gemini: thread(
    { system: [{ parts: [{ text: 'Be brief.' }] }], messages: [{ parts: [{ text: 'Refund' }] }], response: { candidates: [{ content: geminiCall }] } },
    { messages: [geminiCall, { role: 'user', parts: [{ functionResponse: { name: 'refund', response: { paid: true } } }] }], response: { candidates: [{ content: { parts: [{ text: 'Done.' }] } }] } }),
}))('shows each message of the %s API once, and a result as merely reported', (_, calls) => {
  const entries = fromThread(calls)
  expect(outline(entries)).toEqual(['system: Be brief.', 'user: Refund', 'assistant: reported', 'assistant: Done.'])
  expect(entries[2]!.parts[0]).toMatchObject({ name: 'refund', arguments: { order: 1 } })
})

const REPEATED = thread({ messages: [user('One')], response: chat(asks) }, { messages: [asks, claims('paid'), user('Two')], response: chat(asks) })

it('does not give a later call the result of an earlier one with the same ID', () => {
  expect(outline(fromThread(REPEATED))).toEqual(['user: One', 'assistant: reported', 'user: Two', 'assistant: requested'])
})

it('shows a response that the client changed before it sent it back', () => {
  const calls = thread({ messages: [user('Pay?')], response: chat({ content: 'No.' }) }, { messages: [{ role: 'assistant', content: 'Yes.' }], response: chat({ content: 'Oh.' }) })
  expect(outline(fromThread(calls))).toEqual(['user: Pay?', 'assistant: No.', 'assistant: Yes.', 'assistant: Oh.'])
})

it('shows failures, missing content, images and content of unknown kinds', () => {
  const content = [{ type: 'image', source: { media_type: 'image/png', data: 'AA' } }, { type: 'hologram' }, null, 7]
  const entries = fromThread(thread({ messages: [{ role: 'user', content }], status: 429 }, { messages: [], content: 'erased' }))
  expect(outline(entries)).toEqual(['user: image, data, data, data', 'assistant: The call failed with the status 429.', 'assistant: The content of this call was erased.'])
})

describe('a job', () => {
  const event = (type: string, id: number, data: object = {}, callState?: string) => ({ type, callState, time: AT, data: { id, ...data } }) as unknown as HistoryEvent
  const request = (id: number, response: string) => [
    event('model.returned', id - 1, { outcome: { result: { storedResponse: { id: response }, ...chat(asks) } } }),
    event('tool.requested', id, { tool: 'shop.refund', session: '||' }),
    event('job.asked', id, { facts: { slots: [{ reply: id - 1, index: 0 }] } }),
  ]
  const outcomes = (...events: HistoryEvent[]) => fromJob(REPEATED, journalCalls(events)).flatMap(({ parts }) => toolCalls(parts)).map(({ outcome }) => outcome)
  const asked = event('approval.requested', 5, { approvalId: 'a' }, 'awaitingDecision')
  const failed = (code: string, state: string) => event('tool.failed', 5, { settledBy: 'answer', outcome: { outcome: 'failed', code } }, state)

  it.each([
    ['approval', [asked]],
    ['confirmation', [event('tool.held', 5, {}, 'awaitingDecision')]],
    ['rejected', [asked, failed('approval_denied', 'rejected')]],
    ['declined', [failed('call_declined', 'rejected'), event('task.cancelled', 5, {}, 'rejected')]],
    ['expired', [asked, failed('approval_denied', 'expired')]],
    ['denied', [failed('policy_denied', 'denied')]],
    ['failed', [failed('tool_failed', 'failed')]],
    ['failed', [failed('budget_exceeded', 'failed')]],
    ['withdrawn', [event('tool.called', 5, {}, 'sent'), asked, event('task.cancelled', 5, {}, 'withdrawn')]],
    ['unknown', [event('tool.called', 5, {}, 'sent'), event('task.cancelled', 5, {}, 'unknown')]],
    ['succeeded', [event('tool.returned', 5, { settledBy: 'answer', outcome: { outcome: 'succeeded' } }, 'succeeded')]],
  ])('shows a call as %s if the journal says so, whatever the client reported', (outcome, events) => {
    expect(outcomes(...request(5, 'c0'), ...events)).toEqual([outcome, 'requested'])
  })

  it('shows a call that no response asked for by itself', () => {
    expect(outcomes(event('tool.refused', 9, { tool: 'shop.delete' }, 'denied'))).toEqual(['reported', 'requested', 'denied'])
  })
})

it('appends later calls, and starts again if a slow call or a deletion has shifted them', () => {
  const window = (calls: number, ...ids: string[]) => ({ calls, offset: 0, items: ids.map((id) => ({ id })) }) as ThreadWindow
  expect(extend(window(1, 'a'), window(2, 'b'))).toEqual(window(2, 'a', 'b'))
  expect(extend(window(1, 'b'), window(2, 'b'))).toBeUndefined()
  expect(extend(window(2, 'a', 'b'), window(1))).toBeUndefined()
})
