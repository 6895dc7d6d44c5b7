import type { Schema } from '../workflows/schema'
import type { Finding } from './check'
import type { DataFlow, Origin, StepData } from './dataFlow'
import { expressionReads, templateReads, type FieldRead } from './fieldReads'
import { casesOf } from './lanes'
import { heading, joinWords } from './names'
import { value, type Block } from './tree'

/** Warns about each field that a step reads although none of the steps before it returns that field. */
export function fieldWarnings({ steps, workflowInput }: DataFlow): Finding[] {
  const blocks = [...steps].toSorted(([a], [b]) => a.body.from - b.body.from)
  return blocks.flatMap(([block, data]) => {
    const messages = readsOf(block, data).flatMap(([reads, origins]) =>
      reads.flatMap((read) => describeMistake(block, read, read.root === '.' ? origins : workflowInput) ?? []))
    return [...new Set(messages)].map((message) => ({ message, at: block.nameAt, path: block.path }))
  })
}

/** Returns the schema of a field, or null if the value certainly lacks it. */
export function fieldSchema(schema: Schema, keys: readonly string[]): Schema | null {
  const [key, ...rest] = keys
  if (key === undefined) return schema
  if (typeof schema.type === 'string' && schema.type !== 'object') return null
  if (schema.properties && Object.hasOwn(schema.properties, key)) return fieldSchema(schema.properties[key] ?? {}, rest)
  return schema.additionalProperties === false && !schema.patternProperties ? null : {}
}

/** Pairs the reads of each part of a step with the values that this part sees. */
function readsOf(block: Block, { received, input, result, output }: StepData): [FieldRead[], Origin[]][] {
  const get = (...keys: string[]) => value(block.task, ...keys)
  const isMap = get('call') === 'map'
  const expressions = [get('for', 'in'), isMap ? get('with', 'in') : undefined, ...casesOf(block).map(({ when }) => when)]
  const templates = [isMap ? undefined : get('with'), get('set'), get('emit'), get('raise'), get('wait'), get('run', 'workflow')]
  return [
    [[get('if'), get('input', 'from')].flatMap(bareReads), received],
    [[...expressions.flatMap(bareReads), ...templates.flatMap(nestedReads)], input],
    [bareReads(get('output', 'as')), result],
    [bareReads(get('export', 'as')), output],
  ]
}

/** Reads a field in which a string is an expression even without `${ }`. */
const bareReads = (given: unknown) => (typeof given === 'string' && !given.includes('${') ? expressionReads(given) : nestedReads(given))

function nestedReads(given: unknown): FieldRead[] {
  if (typeof given === 'string') return templateReads(given)
  return typeof given === 'object' && given !== null ? Object.values(given).flatMap(nestedReads) : []
}

function describeMistake(block: Block, { root, keys, comparedWith }: FieldRead, origins: Origin[]): string | null {
  const path = `${root === '.' ? '' : root}.${keys.join('.')}`
  const step = `“${heading(block.name)}”`
  const found = origins.map(({ schema }) => fieldSchema(schema, keys)).filter((schema) => schema !== null)
  if (origins.length === 0) return null
  if (found.length === 0) return `${step} reads ${path}, ${describeAbsence(origins, keys)}`
  const choices = found.every((schema) => Array.isArray(schema.enum)) ? found.flatMap((schema) => schema.enum!) : null
  if (comparedWith === undefined || !choices || choices.includes(comparedWith)) return null
  const possible = [...new Set(choices)].map((choice) => JSON.stringify(choice))
  return `${step} compares ${path} with ${JSON.stringify(comparedWith)}, but its value is ${joinWords(possible, 'or')}.`
}

function describeAbsence(origins: Origin[], keys: string[]): string {
  const { step, schema } = origins[0]!
  const subject = step === null ? 'the workflow’s input' : `the output of “${step}”`
  if (schema.type === 'array') return `but ${subject} is a list. Its first item is .[0].`
  const fields = Object.entries(schema.properties ?? {}).filter(([, field]) => !field?.optional).map(([name]) => `.${name}`)
  const offered = fields.length > 0 && !fields.includes(`.${keys[0]}`) ? ` It has ${fields.slice(0, 8).join(', ')}.` : ''
  return `but ${subject} has no such field.${offered}`
}
