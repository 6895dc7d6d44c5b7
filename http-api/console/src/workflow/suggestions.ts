import type { Schema } from '../workflows/schema'
import type { Origin } from './dataFlow'
import { fieldSchema } from './fieldWarnings'
import { brief, childPath, type Known } from './sample'

/** A path that an expression can use. `value` is a real value or an example of the right type. */
export interface Suggestion extends Known {
  /** Says where the value comes from, or shows the value of a recent run. */
  detail: string
  choices?: string[]
}

const MAX_DEPTH = 3
const MAX_SUGGESTIONS = 120
const WORKFLOW_INPUT = '$workflow.input'

/**
 * Lists the fields of a step's input and of the workflow's input, followed by other values from a recent run.
 * A value of that run is left out if the draft no longer provides it.
 */
export function suggestions(input: Origin[], workflowInput: Origin[], sampled: Known[] = []): Suggestion[] {
  const declared = [
    ...input.flatMap(({ step, schema }) => step === null && workflowInput.some((origin) => origin.schema === schema) ? [] : fieldsOf(schema, '.', `from ${step}`)),
    ...workflowInput.flatMap(({ schema }) => fieldsOf(schema, WORKFLOW_INPUT, 'workflow input')),
  ]
  const isPossible = ({ path }: Known) => {
    const keys = /^(?:\.\w+)+/.exec(path)?.[0].slice(1).split('.')
    return !keys || input.length === 0 || input.some(({ schema }) => fieldSchema(schema, keys))
  }
  const seen = sampled.filter(isPossible).map((known) => ({ ...known, detail: brief(known.value) }))
  // After an approval, the approved value replaces the input of the same name, which would ignore an edit.
  const approved = input.flatMap(({ schema }) => (schema.properties?.decisions && schema.properties.data ? fieldsOf(schema.properties.data, WORKFLOW_INPUT, '') : []))
  const all = [...declared, ...seen].filter(({ path }) => !approved.some((it) => it.path === path))
  return all.filter(({ path }, index) => all.findIndex((other) => other.path === path) === index).slice(0, MAX_SUGGESTIONS)
}

function fieldsOf(schema: Schema, path: string, detail: string, depth = 0): Suggestion[] {
  if (typeof schema !== 'object' || schema === null || schema.optional) return []
  const inner = depth < MAX_DEPTH ? Object.entries(schema.properties ?? {}) : []
  if (inner.length > 0) return inner.flatMap(([key, field]) => fieldsOf(field, childPath(path, key), detail, depth + 1))
  if (depth === 0 && schema.type !== 'array') return []
  const choices = Array.isArray(schema.enum) && schema.enum.every((choice) => typeof choice === 'string') ? schema.enum : undefined
  const firstItem = schema.items && (depth === 0 || (depth === 1 && schema.items.properties)) ? fieldsOf(schema.items, `${path}[0]`, detail, 1) : []
  return [{ path, value: example(schema), detail, ...(choices && { choices }) }, ...firstItem]
}

function example(schema: Schema): unknown {
  const given = schema.enum ?? schema.examples
  if (Array.isArray(given) && given.length > 0) return given[0]
  const examples: Record<string, unknown> = { boolean: true, integer: 0, number: 0, array: [], object: {} }
  return examples[String([schema.type].flat()[0])] ?? ''
}

/** Returns the name and the condition of a new branch, using a field that the step really receives. */
export function defaultBranch(offered: Suggestion[]): { name: string; when: string } {
  const own = offered.filter(({ path }) => path.startsWith('.'))
  const fields = (own.length > 0 ? own : offered).filter(({ value }) => typeof value !== 'object')
  const field = fields.find(({ choices, value }) => choices || typeof value === 'boolean') ?? fields[0]
  if (!field) return { name: 'hasValue', when: own[0]?.path === '.' ? '${ length > 0 }' : '${ . != null }' }
  const { path, value, choices } = field
  const name = path === '.decision' && value === 'approve' ? 'approved' : 'matches'
  const comparison = value === '' && !choices ? '!=' : '=='
  return { name, when: `\${ ${path} ${comparison} ${JSON.stringify(value)} }` }
}

/** Returns the list that a new loop iterates over: the first that the step receives, or else an example. */
export const defaultList = (offered: Suggestion[]) => `\${ ${offered.find(({ value }) => Array.isArray(value))?.path ?? '[1, 2, 3]'} }`
