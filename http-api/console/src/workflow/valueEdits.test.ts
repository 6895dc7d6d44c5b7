import { describe, expect, it } from 'vitest'
import { dataFlow } from './dataFlow'
import { put } from './edit'
import { fieldErrors, fieldWarnings } from './fieldWarnings'
import { addStep, deleteStep, moveStep } from './lanes'
import type { SectionEdit } from './sections'
import { apply } from './text'
import { every, read, value, type Workflow } from './tree'
import { ChangedMeaning, keepingValues, renameStep, withExports } from './valueEdits'

const catalog = { tools: [], agents: [] }
const DRAFT = 'draft: { call: agent, with: { agent: writer } }'
const REFUND =
  "refund: { call: tool, with: { tool: pay, arguments: { amount: '${ $workflow.input.amount }', note: 'For ${ .message }' }, approval: { editable: [amount] } } }"
const mail = (text: string) => `mail: { set: { text: '${text}' } }`

const definition = (...steps: string[]) => `do:\n${steps.map((step) => `  - ${step}\n`).join('')}`
const step = (workflow: Workflow, name: string) => [...every(workflow.main)].find((it) => it.name === name)!
const change = (text: string, edit: SectionEdit) => apply(text, edit(read(text)))
const get = (text: string, name: string, ...keys: string[]) => value(step(read(text), name).task, ...keys)
const exported = (text: string, name: string) => get(text, name, 'export', 'as')
const set = (text: string, name: string, keys: string[], next: string) =>
  change(
    text,
    withExports((now) => put(now, step(now, name).path, keys, next), catalog),
  )
const write = (text: string, next: string) => set(text, 'mail', ['set', 'text'], next)
const rearrange = (text: string, edit: SectionEdit, isMeant = false) =>
  change(text, keepingValues(edit, catalog, { isMeant }))
const insertAt =
  (index: number, list: (string | number)[] = ['do']): SectionEdit =>
  (now) =>
    addStep(now, { list, index }, '- look:\n    set: { found: true }', 'look')
const remove =
  (name: string): SectionEdit =>
  (now) =>
    deleteStep(now, step(now, name).path)
const moveTo =
  (name: string, index: number): SectionEdit =>
  (now) =>
    moveStep(now, step(now, name).path, { list: ['do'], index })
const messages = (find: typeof fieldErrors, text: string) =>
  find(dataFlow(read(text), catalog)).map(({ message }) => message)

describe('the export', () => {
  it('is written for a value that is read, and removed with its last read', () => {
    const text = definition(DRAFT, mail('Hello'))
    const reading = write(text, '${ $context.draft.message }')
    expect(exported(reading, 'draft')).toBe('${ $context + { draft: . } }')
    expect(write(reading, 'Hello')).toBe(text)
  })

  it.each([
    ["'${ $context + { n: 1 } }'", '${ $context + { n: 1, draft: . } }'],
    ["'{ text: .message }'", '{ text: .message, draft: . }'],
    ["'${ . }'", '${ . + { draft: . } }'],
    ["{ text: '${ .message }' }", { text: '${ .message }', draft: '${ . }' }],
  ])('%s of the author is extended', (own, merged) => {
    const text = definition(`draft: { call: agent, export: { as: ${own} } }`, mail('Hello'))
    expect(exported(write(text, '${ $context.draft.message }'), 'draft')).toEqual(merged)
  })

  it('of a step in between, which replaces the context, passes the value on', () => {
    const text = definition(DRAFT, "count: { set: {}, export: { as: '{ n: 1 }' } }", mail('Hello'))
    const reading = write(text, '${ $context.draft.message }')
    expect(exported(reading, 'count')).toBe('{ n: 1, draft: $context.draft }')
    expect(write(reading, 'Hello')).toBe(text)
  })

  it('follows the arguments of an approved call', () => {
    const text = write(
      definition(DRAFT, REFUND, mail('')),
      '${ $context.refundApproved.amount } ${ $context.refundApproved.note }',
    )
    expect(exported(text, 'refund')).toBe(
      '${ $context + { refundApproved: ($task.editedArguments // { amount: $workflow.input.amount, note: "For \\($input.message)" }) } }',
    )
    expect(exported(set(text, 'refund', ['with', 'arguments', 'amount'], '${ 5 }'), 'refund')).toContain('amount: (5),')
    expect(messages(fieldErrors, text)).toEqual([])
    const typed = text.replace("'${ $workflow.input.amount }'", '5')
    expect(messages(fieldErrors, typed)).toEqual([expect.stringContaining('does not match its arguments')])
    expect(
      messages(
        fieldErrors,
        change(
          typed,
          withExports(() => [], catalog),
        ),
      ),
    ).toEqual([])
  })

  it('never copies a secret, and reports an argument that has gone', () => {
    const text = write(definition(DRAFT, REFUND, mail('')), '${ $context.refundApproved.note }')
    const secret = set(text, 'refund', ['with', 'arguments', 'note'], '${ $secrets.token }')
    expect(exported(secret, 'refund')).not.toContain('secrets')
    expect(messages(fieldErrors, secret)).toEqual([expect.stringContaining('uses the argument “note” of “Refund”')])
  })

  it('takes the new name of its step', () => {
    const text = write(definition(DRAFT, mail('')), '${ $context.draft.message }')
    const renamed = change(text, renameStep(['do', 0, 'draft'], 'write-apology', catalog))
    expect(exported(renamed, 'write-apology')).toBe('${ $context + { writeApology: . } }')
    expect(get(renamed, 'mail', 'set', 'text')).toBe('${ $context.writeApology.message }')
  })
})

describe('a step that is read', () => {
  const positional = definition(DRAFT, mail('${ .message }'))
  const named = write(positional, '${ $context.draft.message }')

  it.each([positional, named])('cannot be deleted or moved below its reader, even on purpose', (text) => {
    expect(() => rearrange(text, remove('draft'), true)).toThrow(
      'The field “Text” of “Mail” uses a value from “Draft”.',
    )
    expect(() => rearrange(text, moveTo('draft', 2), true)).toThrow('so that step must run before it')
    expect(rearrange(text, remove('mail'))).toBe(definition(DRAFT))
  })

  it('is named when another step comes between', () => {
    const text = rearrange(positional, insertAt(1))
    expect(get(text, 'mail', 'set', 'text')).toBe('${ $context.draft.message }')
    expect(exported(text, 'draft')).toBe('${ $context + { draft: . } }')
  })

  it('stays as it is written if nothing comes between', () => {
    expect(rearrange(positional, insertAt(2))).toContain(positional)
  })

  it('is named in the output of the workflow', () => {
    expect(rearrange(`${definition(DRAFT)}output: { as: .message }\n`, insertAt(1))).toContain(
      'as: $context.draft.message',
    )
  })

  it('is an error if the YAML has lost it', () => {
    const [draft, reader] = named
      .split('\n')
      .slice(1)
      .map((line) => line.slice(4)) as [string, string]
    expect(messages(fieldErrors, definition(reader))).toEqual([expect.stringContaining('which no step provides')])
    expect(messages(fieldErrors, definition(reader, draft))).toEqual([
      expect.stringContaining('does not run before it'),
    ])
    expect(messages(fieldErrors, definition(draft, "wipe: { set: {}, export: { as: '{}' } }", reader))).toEqual([
      expect.stringContaining('the export of “Wipe” discards'),
    ])
  })
})

it.each([
  [
    'either of two steps',
    definition(DRAFT, 'other: { if: .x, set: { message: a } }', mail('${ .message }')),
    insertAt(2),
  ],
  [
    'a URI template',
    definition(DRAFT, "get: { call: http, with: { endpoint: 'https://shop.test/{message}' } }"),
    insertAt(1),
  ],
  [
    'an alias',
    definition(DRAFT, "mail: { set: &same { text: '${ .message }' } }", 'again: { set: *same }'),
    insertAt(1),
  ],
  [
    'the results of a map',
    definition(`all: { call: map, with: { in: '[1]', do: [{ ${DRAFT} }] } }`, mail('${ .[0].message }')),
    insertAt(1, ['do', 0, 'all', 'with', 'do']),
  ],
  ['the item of a loop', definition(`all: { for: { in: '[1]' }, do: [{ ${mail('${ $item }')} }] }`), moveTo('mail', 1)],
])('a read of %s cannot be kept, so the user must confirm the change', (_, text, edit) => {
  expect(() => rearrange(text, edit)).toThrow(ChangedMeaning)
  expect(rearrange(text, edit, true)).not.toBe(text)
})

it('lets an author read a key before it is set', () => {
  const first = "first: { set: {}, export: { as: '{ all: ($context.all + [1]) }' } }"
  expect(messages(fieldErrors, definition(first))).toEqual([])
})

it('warns about a value from before its edit', () => {
  expect(messages(fieldWarnings, definition(DRAFT, REFUND, mail('${ $workflow.input.amount }')))).toEqual([
    '“Mail” uses ‹Input: amount›, which the approver of “Refund” can change. The approved value is ‹Refund: approved amount›.',
  ])
  expect(messages(fieldWarnings, definition(mail('${ $workflow.input.amount }'), DRAFT, REFUND))).toEqual([])
})
