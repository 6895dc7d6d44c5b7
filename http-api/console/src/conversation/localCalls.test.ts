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
