import { expect, it } from 'vitest'
import { cut } from './cut'

it('parses events across chunk boundaries and skips heartbeats', () => {
  const text = 'retry: 1000\n\n: still here\n\nid: 7\nevent: task.completed\ndata: {"a":\ndata: 1}\n\n'
  for (let at = 0; at <= text.length; at++) {
    const first = cut(text.slice(0, at))
    const second = cut(first.rest + text.slice(at))
    expect([...first.events, ...second.events]).toEqual([{ id: '7', event: 'task.completed', data: '{"a":\n1}' }])
  }
})
