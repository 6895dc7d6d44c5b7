import { expect, it } from 'vitest'
import { fromSession, restoreContent, runOfOpenCalls, runsOfUnsuccessfulCalls } from './fromSession'
import type { JournalCall } from './journal'
import { toolCalls, type Turn } from './model'
import { filesOfEvent, type SessionFiles } from './sessionFiles'

const AT = '2026-03-01T12:00:00Z'
const turn = (role: string, key: string, more: object = {}): Turn =>
  ({ at: AT, role, content: '{}', tool: 'refund', metadata: { key, run: 'r', callId: 'm0001t001', ...more } }) as Turn
const FIRST = [turn('agent', 'r-2'), turn('tool', 'r-2'), turn('agent', 'r-9')]
const outcomes = (later: Turn[], journal: JournalCall[] = []) =>
  fromSession('Support', [...FIRST, ...later], { r: journal }).flatMap(({ parts }) => toolCalls(parts)).map(({ outcome }) => outcome)

it('does not show the result of an earlier message for a call that waits', () => {
  expect(outcomes([])).toEqual(['succeeded', 'running'])
  expect(runOfOpenCalls(FIRST)).toBe('r')
  expect(runOfOpenCalls(FIRST.slice(0, 2))).toBeUndefined()
})

it.each([
  [{}, 'succeeded'],
  [{ outcome: 'failed' }, 'failed'],
  [{ outcome: 'unknown' }, 'unknown'],
  [{ outcome: 'of a later version' }, 'unknown'],
])('shows a call whose result has %o as %s', (result, outcome) => {
  expect(outcomes([turn('tool', 'r-9', result)])).toEqual(['succeeded', outcome])
})

it('shows a call as unknown if its turn ended first', () => {
  const failure = { ...turn('agent', 'r-9', { callId: undefined, failed: true }), tool: undefined }
  expect(outcomes([failure, turn('tool', 'r-12')])).toEqual(['succeeded', 'unknown'])
})

it('takes the state of an open call from the same message in the journal', () => {
  const recorded = (parent: number, outcome: string) => ({ parent, callId: 'm0001t001', call: { outcome } }) as JournalCall
  expect(outcomes([], [recorded(2, 'succeeded')])).toEqual(['succeeded', 'running'])
  expect(outcomes([], [recorded(2, 'succeeded'), recorded(9, 'approval')])).toEqual(['succeeded', 'approval'])
})

it.each([
  ['expired', turn('tool', 'r-9', { outcome: 'failed' }), 'failed'],
  ['succeeded', turn('tool', 'r-9', { outcome: 'unknown' }), 'unknown'],
  ['withdrawn', { ...turn('agent', 'r-9', { failed: true }), tool: undefined }, 'unknown'],
])('shows a call as %s if its journal says so, whatever the agent was told', (outcome, end, told) => {
  const recorded = (parent: number) => [{ parent, callId: 'm0001t001', call: { type: 'tool', outcome } }] as JournalCall[]
  expect([runsOfUnsuccessfulCalls(FIRST), runsOfUnsuccessfulCalls([...FIRST, end])]).toEqual([[], ['r']])
  expect(outcomes([end], recorded(9))).toEqual(['succeeded', outcome])
  expect(outcomes([end], recorded(2))).toEqual(['succeeded', told])
})

it('shows the text and the calls of one response together, and its usage once', () => {
  const billed = { modelCall: 1, thoughts: 'Hm.', usage: { inputTokens: 10, outputTokens: 2, costMicros: 7 } }
  const entries = fromSession('Support', [{ ...turn('agent', 'r-2', billed), tool: undefined, content: 'One moment.' }, turn('agent', 'r-2', billed)])
  expect(entries.map(({ parts }) => parts.map(({ type }) => type))).toEqual([['reasoning', 'text', 'tool']])
  expect(entries[0]!.usage).toMatchObject({ inputTokens: 10, outputTokens: 2, costMicros: 7 })
})

it('shows a queued message after the answer to the previous one', () => {
  const text = (role: string, key: string, content: string) => ({ ...turn(role, key), tool: undefined, content })
  const entries = fromSession('Support', [text('user', 'r-2', 'One'), text('user', 'r-9', 'Two'), text('agent', 'r-2', 'First answer')])
  expect(entries).toMatchObject(['One', 'First answer', 'Two'].map((said) => ({ parts: [{ text: said }] })))
})

it('shows the late answer of a turn that waited after the messages that overtook it', () => {
  const said = [['user', 'r-2'], ['agent', 'r-2'], ['user', 'r-9'], ['agent', 'r-9'], ['agent', 'r-2']]
  const entries = fromSession('Support', said.map(([role, key], i) => ({ ...turn(role!, key!), tool: undefined, content: `Text ${i}` })))
  expect(entries).toMatchObject(said.map((_, i) => ({ parts: [{ text: `Text ${i}` }] })))
})

it('shows what each open call waits for', () => {
  const wait = { callId: 'm0001t001', waitId: 'w', tool: 'refund' }
  const entries = fromSession('Support', [turn('agent', 'r-2'), turn('agent', 'r-9')], {}, {}, [{ ...wait, key: 'r-2', for: 'approval', approvalId: 'a' }, { ...wait, key: 'r-9', for: 'confirmation' }])
  expect(entries).toMatchObject([{ parts: [{ outcome: 'approval', approval: 'a' }] }, { parts: [{ outcome: 'confirmation' }] }])
})

it('shows the answer after a handoff under the name of the agent that gave it, with its files', () => {
  const file = { name: 'receipt.pdf', mediaType: 'application/pdf', data: 'AA==' }
  const outcome = { result: { attachments: [file] } }
  const files = Object.fromEntries([filesOfEvent({ key: 'r-2', outcome })!]) as SessionFiles
  const answer = { ...turn('agent', 'r-2', { answeredBy: 'billing', attachments: ['receipt.pdf (application/pdf)'] }), tool: undefined, content: 'Refunded.' }
  expect(fromSession('Support', [...FIRST.slice(0, 2), answer], {}, files).at(-1)).toMatchObject({ speaker: 'Billing', parts: [{ text: 'Refunded.' }, { file }] })
  expect(filesOfEvent({ key: 'r-2', callId: 'm0001t001', outcome })).toBeUndefined()
})

it('restores a truncated result from the event of the same message', () => {
  const settled = (key: string, result: string) => ({ key, at: AT, callId: 'm0001t001', outcome: { result } })
  const [restored] = restoreContent([turn('tool', 'r-9', { truncated: true })], [settled('r-2', 'earlier'), settled('r-9', 'whole')])
  expect(restored!.content).toBe('"whole"')
})

it('shows a summary and a plan as what they are, and not as replies', () => {
  const said = (purpose?: string): Turn => ({ ...turn('agent', 'r-2', { purpose }), tool: undefined })
  expect(fromSession('Support', [said('summary'), said('plan'), said()]).map(({ role, detail }) => [role, detail]))
    .toEqual([['system', undefined], ['assistant', 'plans its work'], ['assistant', undefined]])
})
