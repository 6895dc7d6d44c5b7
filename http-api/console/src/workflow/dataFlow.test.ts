import { readdirSync, readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { addNewStep, STEPS } from '../editor/steps'
import { TEMPLATES } from '../workflows/templates'
import { dataFlow } from './dataFlow'
import { expressionsIn, rebase } from './fieldReads'
import { fieldErrors, fieldWarnings } from './fieldWarnings'
import type { Catalog } from './outputs'
import { suggestions } from './suggestions'
import { apply } from './text'
import { read } from './tree'

const catalog: Catalog = {
  tools: [{ name: 'shop.order', parameters: { properties: { count: { type: 'integer' }, note: { type: 'string' } } }, result: { properties: { paid: { type: 'boolean' } } } }],
  agents: [{ name: 'critic', outputSchema: { properties: { verdict: { enum: ['good', 'bad'] } } } }],
}
const APPROVAL = "ask: { call: approval, with: { title: Pay, approvers: ['role:boss'] } }"
const INPUT = 'input: { schema: { document: { type: object, properties: { order: { type: string } } } } }\n'

const definition = (...steps: string[]) => `do:\n${steps.map((step) => `  - ${step}\n`).join('')}`
const warnings = (text: string) => [fieldErrors, fieldWarnings].flatMap((find) => find(dataFlow(read(text), catalog))).map(({ message }) => message)

function append(text: string, type: string): string {
  const workflow = read(text)
  const spot = { list: ['do'], index: workflow.main!.blocks.length }
  return apply(text, addNewStep(workflow, spot, STEPS.find(({ name }) => name === type)!, catalog))
}

describe('a new step', () => {
  it.each([
    [APPROVAL, '$context.ask.decision == "approve"'],
    ['ask: { call: agent, with: { agent: critic } }', '$context.ask.data.verdict == "good"'],
    ['ask: { call: agent, with: { agent: writer } }', '$context.ask.message != ""'],
    ['look: { call: tool, with: { tool: shop.order } }', '$context.look.paid == true'],
    ['get: { call: http, with: { output: response } }', '$context.get.statusCode == 200'],
    ['get: { call: http }', '$context.get != null'],
    ['hear: { listen: { to: {} } }', '$context.hear != []'],
  ])('after %s branches on %s', (step, condition) => {
    expect(append(definition(step), 'chooseBranch')).toContain(`\${ ${condition} }`)
  })

  it('reads no missing field, whichever step is before it', () => {
    for (const first of STEPS) for (const second of ['chooseBranch', 'eachItem']) {
      expect(warnings(append(append(definition('note: { set: { a: 1 } }'), first.name), second)), first.name).toEqual([])
    }
  })
})

describe('the warnings', () => {
  it('name a field that the previous step does not return', () => {
    expect(warnings(definition(APPROVAL, 'pause: { wait: PT1S }', "way: { switch: [{ agreed: { when: '.answer == true' } }] }")))
      .toEqual(['“Way” reads .answer, but the output of “Ask” has no such field. It has .decision, .by, .reason, .at, .decisions.'])
  })

  it('name a value that a field never has', () => {
    expect(warnings(definition(APPROVAL, `pay: { if: '.decision == "approved"', set: { a: 1 } }`)))
      .toEqual(['“Pay” compares .decision with "approved", but its value is "approve", "reject" or "expire".'])
  })

  it('check a transform against the result of its own step, and inputs against their schema', () => {
    const step = "ask: { call: agent, with: { message: 'See ${ $workflow.input.ordr }' }, export: { as: '{ text: .content }' } }"
    expect(warnings(INPUT + definition(step))).toEqual([expect.stringContaining('$workflow.input.ordr'), expect.stringContaining('.content')])
  })

  it('accept a field that arrives by a skipped step, a jump or a loop', () => {
    const [first, last] = ['first: { set: { a: 1 } }', "last: { set: { c: '${ .a }' } }"]
    expect(warnings(definition(first, 'second: { set: { b: 1 } }', last))).toHaveLength(1)
    expect(warnings(definition(first, 'second: { if: .a, set: { b: 1 } }', last))).toEqual([])
    expect(warnings(definition('first: { set: { a: 1 }, then: last }', 'second: { set: { b: 1 } }', last))).toEqual([])
    expect(warnings(definition('second: { set: { b: 1 } }', last, 'first: { set: { a: 1 }, then: last }'))).toEqual([])
  })

  it('are absent from the templates and the examples', () => {
    const folder = new URL('../../../../examples/', import.meta.url)
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.yaml'))
    expect(files.length).toBeGreaterThan(0)
    const texts = [...TEMPLATES.map(({ text }) => text), ...files.map((file) => readFileSync(new URL(file, folder), 'utf8'))]
    expect(texts.flatMap(warnings)).toEqual([])
  })
})

it.each([
  'a: { try: [{ b: { set: .x } }], do: [{ c: { set: "${ .x" } }] }',
  'a: { set: {}, export: { as: "${ $context + { a: " } }',
  'a: { call: tool, with: { arguments: [1], approval: 1 }, export: 1 }',
  'a: { for: , do: [{ b: }, 7], then: a, export: { as: "" } }',
  'a: &self { set: { x: *self } }',
])('the half-written step %s is analysed without a crash', (step) => {
  const flow = dataFlow(read(definition(step, 'z: { set: "${ $context.a.b }" }')), catalog)
  expect([...flow.steps.keys()].flatMap((block) => suggestions(flow, block, 'input'))).toBeInstanceOf(Array)
  expect([...fieldErrors(flow), ...fieldWarnings(flow)].every(({ path }) => path)).toBe(true)
})

it.each([
  ['${ .a.b + (.c) } and ${ .d }', ['a.b', 'c', 'd']],
  ['${ "x.y \\(.a) }" }', ['a']],
  ['${ [.a[] | .b] + [.c] }', ['a', 'c']],
  ['${ map(.a) + $item.b + .[0].c + 1.5 }', ['0.c']],
  ['${ $a | f as $x | .a }', []],
  ['${ $a as $x | .a }', ['a']],
  ['${ { k: $a | f, l: .b } }', ['b']],
  ['${ if $a | f then .b else .c end }', ['b', 'c']],
  ['${ if (.a) then { k: .b } else . end }', ['a', 'b']],
  ['${ reduce .[] as $x (0; .a) }', []],
  ['${HOME}/.profile', []],
])('%s reads %j from its input', (text, paths) => {
  const reads = expressionsIn(text).flatMap((it) => it.reads).filter(({ root, keys }) => root === '.' && keys.length > 0)
  expect(reads.map(({ keys }) => keys.join('.'))).toEqual(paths)
})

it.each([
  ['Dear ${ .name }, ${ $x.a }', 'Dear ${ $v.name }, ${ $x.a }'],
  ['${ [.[] | select(.ok)] | length }', '${ [$v[] | select(.ok)] | length }'],
  ['${ . + ."a b" + .["c"] }', '${ $v + $v."a b" + $v["c"] }'],
  ['${ length + .a }', '${ $v | (length + .a) }'],
  ['${ { id, n: 1 } }', '${ $v | ({ id, n: 1 }) }'],
  ['${ .a = 1 }', '${ $v | (.a = 1) }'],
  ['${ { id: now } }', '${ { id: now } }'],
])('%s reads from a variable as %s', (text, rebased) => {
  expect(rebase(text, expressionsIn(text), ({ root }) => (root === '.' ? '$v' : undefined))).toBe(rebased)
})

it('warns about text in a numeric argument', () => {
  const order = (name: string, jq: string) => definition(`buy: { call: tool, with: { tool: shop.order, arguments: { ${name}: '\${ ${jq} }' } } }`)
  for (const jq of ['.order', '$workflow.input.order']) {
    expect(warnings(INPUT + order('count', jq))).toEqual(['“Buy” needs a number for “Count”, but “order” is text. Change its type to Number in the Inputs tab.'])
  }
  expect(warnings(INPUT.replace('string', 'number') + order('count', '.order'))).toEqual([])
  expect(warnings(INPUT + order('count', '.order | tonumber'))).toEqual([])
  expect(warnings(INPUT + order('note', '.order'))).toEqual([])
})
