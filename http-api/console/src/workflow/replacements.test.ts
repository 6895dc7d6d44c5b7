import { describe, expect, it } from 'vitest'
import { dataFlow } from './dataFlow'
import { fieldWarnings } from './fieldWarnings'
import { labelOf, suggestions } from './suggestions'
import { every, read } from './tree'

const INPUT =
  'input: { schema: { document: { properties: { amount: {}, name: {}, lines: { type: array, items: { properties: { price: {} } } } } } } }\n'
const AMOUNT = '$workflow.input.amount'
const saving = (name: string, task: string) => `${name}: { ${task}, export: { as: '\${ $context + { ${name}: . } }' } }`
const refund = (amount: string) =>
  `refund: { call: tool, with: { tool: pay, arguments: { amount: '${amount}' }, approval: { editable: [amount] } } }`
const refundOf = (jq: string) => refund(`\${ ${jq} }`)
const mail = (jq = '1') => `mail: { set: { text: '\${ ${jq} }' } }`
const loop = (...steps: string[]) => `each: { for: { in: .lines }, do: [{ ${steps.join(' }, { ')} }] }`

function analyse(steps: string[], head = '') {
  const workflow = read(`${head}${INPUT}do:\n${steps.map((step) => `  - ${step}\n`).join('')}`)
  const flow = dataFlow(workflow, { tools: [], agents: [] })
  const offered = suggestions(
    flow,
    [...every(workflow.main)].find(({ name }) => name === 'mail')!,
    'input',
  )
  return {
    menu: offered.filter(({ isReplaced }) => !isReplaced).map(labelOf),
    warnings: fieldWarnings(flow).map(({ message }) => message),
  }
}

describe('an editable value replaces', () => {
  const copy = saving('copy', `set: { sum: '\${ ${AMOUNT} }', who: '\${ $workflow.input.name }' }`)
  const again = saving('again', "set: { total: '${ .sum }' }")
  const own = "own: { wait: PT1S, export: { as: '{ who: .name, sum: .amount }' } }"
  it.each([
    ['a copy of its source', [copy, refundOf(AMOUNT)], '$context.copy.sum', 'Copy: sum'],
    ['a copy of a copy', [copy, again, refundOf(AMOUNT)], '$context.again.total', 'Again: total'],
    ['the original of its source', [copy, refundOf('.sum')], AMOUNT, 'Input: amount'],
    ['a copy that an author has exported', [own, refundOf(AMOUNT)], '$context.sum', 'Saved: sum'],
  ])('%s', (_, steps, jq, label) => {
    expect(analyse([...steps.slice(0, -1), mail(jq)])).toEqual({ menu: expect.arrayContaining([label]), warnings: [] })
    const { menu, warnings } = analyse([...steps, mail(jq)])
    expect(menu).not.toContain(label)
    expect(menu).toContainEqual(expect.stringMatching(/: who$/))
    expect(warnings).toEqual([expect.stringContaining(`uses ‹${label}›, which the approver of “Refund” can change.`)])
  })

  it('the item of a loop', () => {
    expect(analyse([loop(mail('$item.price'))]).menu).toContain('Each: price')
    const { menu, warnings } = analyse([loop(refundOf('$item.price'), mail('$item.price'))])
    expect(menu).not.toContain('Each: price')
    expect(warnings).toEqual([expect.stringContaining('uses ‹Each: price›, which the approver')])
  })
})

it.each([
  (jq: string) => `set: { message: 'We have refunded \${ ${jq} }' }`,
  (jq: string) => `call: agent, with: { agent: writer, message: 'Apologize for \${ ${jq} }' }`,
])('warns about a text that was written before the edit: %#', (task) => {
  const after = (jq: string) => analyse([saving('draft', task(jq)), refundOf(AMOUNT), mail('$context.draft.message')])
  expect(after('.amount').warnings).toEqual([
    '“Mail” uses ‹Draft: message›. That can contain ‹Input: amount›, which the approver of “Refund” can change. The approved value is ‹Refund: approved amount›.',
  ])
  expect(after('.name').warnings).toEqual([])
})

it('warns about the value from which an editable one is computed', () => {
  const { menu, warnings } = analyse([refundOf('.amount * 100'), mail(AMOUNT)])
  expect(menu).toContain('Input: amount')
  expect(warnings).toEqual([expect.stringContaining('which the approver of “Refund” can change')])
})

it('does not offer what a skipped step has left from an earlier round', () => {
  const after = (condition: string) =>
    analyse([loop(saving('note', `${condition}set: { a: 1 }`), mail('$context.note.a // 0'))])
  expect(after('')).toEqual({ menu: expect.arrayContaining(['Note: a']), warnings: [] })
  expect(after('if: $item.price, ').menu).not.toContain('Note: a')
  expect(after('if: $item.price, ').warnings).toEqual([expect.stringContaining('the value of an earlier round')])
})

describe('an approved argument is not offered if its export could differ from what was sent', () => {
  const APPROVED = 'Refund: approved amount'
  const count = (name: string, key: string) => `${name}: { set: {}, export: { as: '$context + { ${key}: 1 }' } }`

  it('because another branch sets what it reads', () => {
    const beside = (key: string) =>
      analyse([
        count('first', 'n'),
        `both: { fork: { branches: [{ ${refundOf('$context.n')} }, { ${count('other', key)} }] } }`,
        mail(),
      ]).menu
    expect(beside('n')).not.toContain(APPROVED)
    expect(beside('m')).toContain(APPROVED)
  })

  it.each(['now', '$workflow.lastRetry', '$task'])('because it reads %s', (jq) => {
    expect(analyse([refundOf(jq), mail()]).menu).not.toContain(APPROVED)
  })

  it('because loose mode may evaluate its text', () => {
    const loose = 'evaluate: { mode: loose }\n'
    expect(analyse([refund('.amount'), mail()], loose).menu).not.toContain(APPROVED)
    expect(analyse([refundOf('.amount'), mail()], loose).menu).toContain(APPROVED)
  })
})
