import { expect, it } from 'vitest'
import { addNewStep, STEPS } from '../editor/steps'
import { describeArgument, simplified, typedYaml } from './arguments'
import { dataFlow } from './dataFlow'
import { rewrite } from './edit'
import { fieldsOf } from './fields'
import { suggestions } from './suggestions'
import { apply } from './text'
import { every, read } from './tree'

const TEXT = 'document: { name: x }\ndo:\n  - pay:\n      call: tool\n      with:\n        tool: pay\n        arguments: {}\n'

it('finds the fields behind references, combinations and nullable alternatives', () => {
  const root = { $defs: { money: { properties: { amount: {} }, required: ['amount'] }, loop: { $ref: '#/$defs/loop' } } }
  const schema = { anyOf: [{ type: 'null' }, { allOf: [{ $ref: '#/$defs/money' }, { properties: { note: {} } }] }] }
  expect(simplified(schema, root)).toEqual({ properties: { amount: {}, note: {} }, required: ['amount'] })
  expect(simplified({ $ref: '#/$defs/loop' }, root)).toEqual({})
})

it('gives typed text the type of its schema', () => {
  expect(typedYaml('{"amount": 40}', { type: 'object' })).toBe('{"amount": 40}')
  expect(typedYaml(' 9007199254740993', { type: ['integer', 'null'] })).toBe('9007199254740993')
  expect(typedYaml('40', { type: 'string' })).toBeNull()
  expect(typedYaml('forty', { type: 'number' })).toBeNull()
  expect(typedYaml('${ {a: 1} }', { type: 'object' })).toBeNull()
  expect(describeArgument({ type: 'number' }, true)).toBe('Required. A number.')
})

it('creates the objects around a nested field, whatever its name is', () => {
  const workflow = read(TEXT)
  const text = apply(TEXT, rewrite(workflow, [...every(workflow.main)][0]!.path, ['with', 'arguments', 'body', '@type'], '40'))
  expect(read(text).document.toJS().do[0].pay.with.arguments).toEqual({ body: { '@type': 40 } })
})

it('adds a step for a model with a field for each message, and offers its reply to the next step', () => {
  const catalog = { tools: [], agents: [], models: [{ name: 'openai/gpt-5' }] }
  const first = read(TEXT)
  const workflow = read(apply(TEXT, addNewStep(first, { list: first.main!.path, index: 0 }, STEPS.find(({ name }) => name === 'askModel')!, catalog)))
  const [model, next] = [...every(workflow.main)]
  expect(model!.task!.getIn(['with', 'model'])).toBe('openai/gpt-5')
  expect(fieldsOf(model!).slice(0, 3).map(({ label }) => label)).toEqual(['Model', 'Instructions', 'Prompt'])
  expect(suggestions(dataFlow(workflow, catalog), next!, 'input')[0]).toMatchObject({ name: 'reply', path: '$context.askModel.choices[0].message.content' })
})
