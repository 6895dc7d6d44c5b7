import { expect, it } from 'vitest'
import { parseEvents } from './sse'

it('parses events across chunk boundaries and skips heartbeats', () => {
  const text = 'retry: 1000\n\n: still here\n\nid: 7\nevent: task.completed\ndata: {"a":\ndata: 1}\n\n'
  for (let at = 0; at <= text.length; at++) {
    const first = parseEvents(text.slice(0, at))
    const second = parseEvents(first.rest + text.slice(at))
    expect([...first.events, ...second.events]).toEqual([{ id: '7', event: 'task.completed', data: '{"a":\n1}' }])
  }
})
