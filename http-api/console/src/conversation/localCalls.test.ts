import { expect, test } from 'vitest'
import { fromThread, type TranscriptCall } from './fromThread'
import { toolCalls } from './model'

const asked = (id: string, command: string) => ({ id, function: { name: 'Bash', arguments: JSON.stringify({ command }) } })
const local = (id: string, more: object) => ({ id, name: 'Bash', local: true, reportedBy: 'client', ...more })
const shown = (...calls: object[]) => fromThread(calls.map((call) => ({ status: 200, content: 'kept', ...call }) as TranscriptCall)).flatMap(({ parts }) => toolCalls(parts))

test('a reply from which the gateway removed a call is shown once, with each decision and the result', () => {
  const calls = shown(
    {
      id: 'one', addedMessages: 1, response: { choices: [{ message: { tool_calls: [asked('a', 'rm'), asked('b', 'ls')] } }] },
      localCalls: [local('a', { decision: 'denied', rule: 'policy:p/r' }), local('b', { decision: 'allowed' })],
    },
    {
      id: 'two', continues: 'one', sharedMessages: 1,
      messages: [{ role: 'assistant', content: 'A call was denied.', tool_calls: [asked('b', 'ls')] }, { role: 'tool', tool_call_id: 'b', content: 'README' }],
    },
  )
  expect(calls.map(({ outcome, result }) => [outcome, result])).toEqual([['denied', undefined], ['reported', [{ type: 'text', text: 'README' }]]])
})

test('a local call is shown although its content was not kept', () => {
  const calls = shown({ id: 'one', content: 'metadata', localCalls: [local('a', { decision: 'allowed', result: { isError: true } })] })
  expect(calls.map(({ name, outcome }) => [name, outcome])).toEqual([['Bash', 'reportedError']])
})

test('the placeholder of a denied call is not shown as another call', () => {
  const placeholder = { id: 'signalbox_denied_1', function: { name: 'signalbox_denied', arguments: '{}' } }
  const calls = shown(
    { id: 'one', addedMessages: 1, response: { choices: [{ message: { tool_calls: [asked('a', 'rm')] } }] }, localCalls: [local('a', { decision: 'denied' })] },
    {
      id: 'two', continues: 'one', sharedMessages: 1,
      messages: [{ role: 'assistant', content: 'Denied.', tool_calls: [placeholder] }, { role: 'tool', tool_call_id: placeholder.id, content: 'No such tool' }],
    },
  )
  expect(calls.map(({ name, outcome, result }) => [name, outcome, result?.at(-1)])).toEqual([['Bash', 'denied', { type: 'text', text: 'No such tool' }]])
})

test('a coding agent’s context is collapsed, and the user’s request is not', () => {
  const reminder = '<system-reminder>Today is Monday.</system-reminder>'
  const content = [{ type: 'text', text: reminder }, { type: 'text', text: `${reminder}Fix it.` }, { type: 'text', text: '<system-reminder>Unclosed' }]
  const [user] = fromThread([{ id: 'one', status: 200, content: 'kept', messages: [{ role: 'user', content }] } as unknown as TranscriptCall])
  expect(user?.parts).toEqual([
    { type: 'context', tags: ['system-reminder'], text: `${reminder}\n\n${reminder}` },
    { type: 'text', text: 'Fix it.' },
    { type: 'text', text: '<system-reminder>Unclosed' },
  ])
})
