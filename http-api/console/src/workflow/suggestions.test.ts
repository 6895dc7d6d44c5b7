import { describe, expect, test } from 'vitest'
import { dataFlow } from './dataFlow'
import type { Catalog } from './outputs'
import type { Examples } from './sample'
import { labelOf, suggestions } from './suggestions'
import { every, read } from './tree'

const catalog: Catalog = { tools: [{ name: 'guarded', approvalNeed: { when: 'always' } }], agents: [] }
const INPUT =
  'input: { schema: { document: { properties: { order: {}, amount: {}, lines: { type: array, items: { properties: { sku: {} } } } } } } }\n'
const MAIL = 'mail: { set: {} }'
const NOTE = 'note: { set: { a: 1 } }'
const refund = (approval: string, tool = 'pay') =>
  `refund: { call: tool, with: { tool: ${tool}, arguments: { order: '\${ $workflow.input.order }', amount: '\${ .amount }' }${approval} } }`
const REFUND = refund(', approval: { editable: [amount] }')

function offered(steps: string[], examples?: Partial<Examples>) {
  const workflow = read(`${INPUT}do:\n${steps.map((step) => `  - ${step}\n`).join('')}`)
  const mail = [...every(workflow.main)].find(({ name }) => name === 'mail')!
  const given = { input: undefined, context: null, output: () => undefined, sent: () => undefined, ...examples }
  return suggestions(dataFlow(workflow, catalog), mail, 'input', given).filter(({ isReplaced }) => !isReplaced)
}
const labels = (...steps: string[]) => offered(steps).map(labelOf)
const find = (label: string, steps: string[], examples?: Partial<Examples>) =>
  offered(steps, examples).find((it) => labelOf(it) === label)

test('every earlier step is offered, the nearest first, and no later one', () => {
  const all = labels(NOTE, 'pause: { wait: PT1S }', 'sum: { set: { b: 1 } }', MAIL, 'last: { set: { c: 1 } }')
  expect(all.filter((it) => !it.startsWith('Input'))).toEqual(['Sum: b', 'Note: a'])
})

describe('an editable value replaces its source', () => {
  test('after a call with an approval, however many steps follow', () => {
    const all = labels(REFUND, NOTE, MAIL)
    expect(all).toEqual(expect.arrayContaining(['Refund: approved amount', 'Refund: approved order', 'Input: order']))
    expect(all).not.toContain('Input: amount')
  })

  test('after a decision with data', () => {
    const all = labels("ask: { call: approval, with: { data: { sum: '${ .amount }' } } }", MAIL)
    expect(all).toContain('Ask: approved sum')
    expect(all).not.toContain('Input: amount')
  })

  test('after a call whose tool asks', () => {
    expect(labels(refund('', 'guarded'), MAIL)).not.toContain('Input: amount')
    expect(labels(refund(''), MAIL)).toContain('Input: amount')
  })

  test('but not where the approval may have been skipped', () => {
    const steps = [REFUND.replace('call:', 'if: .big, call:'), MAIL]
    expect(labels(...steps)).toContain('Input: amount')
    expect(find('Refund: approved amount', steps)?.detail).toBe('Empty if that step did not run')
  })
})

test('a run gives examples and the fields of a result without a schema, but no field that the draft has dropped', () => {
  const examples = { output: () => ({ id: 're_1' }), sent: () => ({ amount: 200 }) }
  const steps = [REFUND, NOTE, MAIL]
  expect(find('Refund: approved amount', steps, examples)?.detail).toBe('For example: 200')
  expect(find('Refund: id', steps, examples)).toMatchObject({ path: '$context.refund.id', value: 're_1' })
  expect(find('Note: id', steps, examples)).toBeUndefined()
})

test('a parallel branch is offered after the fork, and not to another branch', () => {
  expect(find('Note: a', [`both: { fork: { branches: [{ ${NOTE} }, { x: { set: {} } }] } }`, MAIL])?.detail).toBe('')
  expect(labels(`both: { fork: { branches: [{ ${NOTE} }, { ${MAIL} }] } }`)).not.toContain('Note: a')
})

test('a loop offers its item, and no step of an earlier round', () => {
  const all = labels(`each: { for: { each: line, in: .lines }, do: [{ ${MAIL} }, { ${NOTE} }] }`)
  expect(all).toContain('Each: sku')
  expect(all).not.toContain('Note: a')
})

test('a step in a map is read by position, because the items share the context', () => {
  const steps = [
    `each: { call: map, with: { in: .lines, do: [{ far: { set: { b: 1 } } }, { ${NOTE} }, { ${MAIL} }] } }`,
  ]
  expect(find('Note: a', steps)?.path).toBe('.a')
  expect(find('Far: b', steps)).toBeUndefined()
})

test('a workflow that uses its whole context gets no further keys', () => {
  expect(find('Note: a', [NOTE, MAIL, "all: { set: '${ $context }' }"])?.path).toBe('.a')
})

test('a key of the author is offered, and never given to a step', () => {
  const steps = ["own: { set: {}, export: { as: '{ note: 7 }' } }", NOTE, MAIL]
  expect(find('Saved: note', steps)?.path).toBe('$context.note')
  expect(find('Note: a', steps)?.path).toBe('$context.note2.a')
})

test('steps with the same name are told apart', () => {
  const all = labels(`one: { do: [{ ${NOTE} }] }`, `two: { do: [{ ${NOTE} }] }`, MAIL)
  expect(all.filter((it) => it.startsWith('Note'))).toEqual(['Note in Two: a', 'Note in One: a'])
})
