import { expect, it } from 'vitest'
import { differences, excerpts, paired } from './compare'
import { Flow } from './flow'
import type { Step } from './history'

const steps = (...tasks: string[]) => new Map(tasks.map((task): [string, Step] => [task, { state: 'done', from: 0, times: 1 }]))

it('reports the paths at which values differ, regardless of field order', () => {
  expect([...differences({ a: 1, b: [1, { c: null }] }, { b: [1, {}], a: 1 })]).toEqual([{ at: '.b[1].c', one: null, other: undefined }])
  expect([...differences([], {})]).toHaveLength(1)
})

it('shows two long answers from the place at which they differ', () => {
  const same = 'The order was delivered. '.repeat(40)
  const [one, other] = excerpts(`${same}Refund it.`, `${same}Keep it.`)
  expect(one).toMatch(/^….{1,80}Refund it\.$/)
  expect(other).toMatch(/^….{1,80}Keep it\.$/)
  expect(excerpts('yes', 'no')).toEqual(['yes', 'no'])
})

it('matches a step after another step was inserted before it', () => {
  expect(paired(steps('/do/0/a', '/do/1/c'), steps('/do/0/a', '/do/1/b', '/do/2/c')).map(({ task, one, other }) => [task, !!one, !!other]))
    .toEqual([['/do/a', true, true], ['/do/b', false, true], ['/do/c', true, true]])
})

it('passes the result of a call to the next step and to each of its branches', () => {
  const flow = new Flow()
  const start = (id: number, parent: number, shape = 'LEAF') => { flow.take({ type: 'task.created', data: { id, parent, shape } }); return flow.take({ type: 'task.started', data: { id } }) }
  flow.take({ type: 'workflow.started', data: { input: 'given' } })
  expect(start(2, 1)).toBe('given')
  flow.take({ type: 'tool.returned', data: { id: 2, outcome: { result: 'answered' } } })
  expect(flow.take({ type: 'task.completed', data: { id: 2 } })).toBe('answered')
  start(3, 1, 'FORK')
  start(4, 3)
  flow.take({ type: 'task.completed', data: { id: 4, output: 'of a branch' } })
  expect(start(5, 3)).toBe('answered')
})
