import type { Schema } from '../workflows/schema'
import fixed from './stepOutputs.json'
import { value, type Block } from './tree'

/** The tools, agents, models and crews that steps refer to. Their schemas describe the results of those steps. */
export interface Catalog {
  tools: readonly { name: string; description?: string; parameters?: object; result?: object; approvalNeed?: { when: string } }[]
  agents: readonly { name: string; outputSchema?: object }[]
  models?: readonly { name: string }[]
  crews?: readonly { name: string }[]
}

/**
 * The fields that the gateway's own steps return. A browser journey compares them with real runs.
 * A field that is marked `optional` appears only in some results, so it is accepted but not suggested.
 */
const FIELDS = fixed as Record<keyof typeof fixed, Record<string, Schema>>

export const UNKNOWN: Schema = {}
const LIST: Schema = { type: 'array' }
const TEXT: Schema = { type: 'string' }

const exactly = (properties: Record<string, Schema>): Schema => ({ type: 'object', properties, additionalProperties: false })

/** A CloudEvent, which can have further attributes. */
export const EVENT: Schema = { type: 'object', properties: FIELDS.event }

/** Returns the schema of the value that a template, such as the body of `set`, produces. */
export function templateSchema(template: unknown): Schema {
  if (Array.isArray(template)) return LIST
  if (template === null || template === undefined) return UNKNOWN
  if (typeof template === 'object') {
    const entries = Object.entries(template)
    if (entries.some(([key]) => key.includes('${') || key === '<<')) return UNKNOWN
    return exactly(Object.fromEntries(entries.map(([key, inner]) => [key, templateSchema(inner)])))
  }
  return typeof template === 'string' && template.includes('${') ? UNKNOWN : { type: typeof template }
}

/** Returns the schema of a field, or null if the value certainly lacks it. */
export function fieldSchema(schema: Schema, keys: readonly (string | number)[]): Schema | null {
  const [key, ...rest] = keys
  if (key === undefined) return schema
  if (typeof key === 'number') return {}
  if (typeof schema.type === 'string' && schema.type !== 'object') return null
  if (schema.properties && Object.hasOwn(schema.properties, key)) return fieldSchema(schema.properties[key] ?? {}, rest)
  return schema.additionalProperties === false && !schema.patternProperties ? null : {}
}

/**
 * Returns the schema of a step's own result, before `output.as`.
 * Returns null for a step that passes on its input or the output of its nested steps.
 */
export function resultSchema({ kind, task }: Block, catalog: Catalog): Schema | null {
  const get = (...keys: string[]) => value(task, ...keys)
  switch (kind) {
    case 'switch': case 'wait': case 'do': case 'try': case 'for': case 'raise': return null
    case 'set': return templateSchema(get('set'))
    case 'fork': return get('fork', 'compete') === true ? UNKNOWN : LIST
    case 'listen': return LIST
    case 'emit': return EVENT
    case 'run': return runSchema(get)
    case 'call': return callSchema(get, catalog)
    case 'unknown': return UNKNOWN
  }
}

type Getter = (...keys: string[]) => unknown

function runSchema(get: Getter): Schema {
  const waitsForProcess = !get('run', 'workflow') && get('run', 'await') !== false
  return waitsForProcess && get('run', 'return') === 'all' ? exactly(FIELDS.process) : UNKNOWN
}

function callSchema(get: Getter, catalog: Catalog): Schema {
  switch (get('call')) {
    case 'approval': return approvalSchema(get)
    case 'agent': return agentSchema(get, catalog)
    case 'model': return get('with', 'request', 'messages') === undefined ? UNKNOWN : { type: 'object', properties: FIELDS.model }
    case 'crew': return exactly(FIELDS.crew)
    case 'say': return exactly(FIELDS.say)
    case 'memory': return exactly(get('with', 'text') === undefined ? FIELDS.memorySearch : FIELDS.memoryAdd)
    case 'map': return LIST
    case 'tool': return toolSchema(get, catalog)
    case 'http': case 'openapi': {
      const output = get('with', 'output')
      return output === 'response' ? exactly(FIELDS.httpResponse) : output === 'raw' ? TEXT : UNKNOWN
    }
    default: return UNKNOWN
  }
}

function approvalSchema(get: Getter): Schema {
  const [offered, schema] = [get('with', 'data'), get('with', 'schema') as Schema | undefined]
  const fields = { ...FIELDS.approval, ...(get('with', 'items') !== undefined && { items: LIST }) }
  if (offered === undefined && schema === undefined) return exactly(fields)
  return exactly({ ...fields, data: { type: 'object', properties: { ...templateSchema(offered).properties, ...schema?.properties } } })
}

function toolSchema(get: Getter, { tools }: Catalog): Schema {
  const name = get('with', 'tool')
  const declared = tools.find((tool) => tool.name === name)?.result as Schema | undefined
  if (declared?.properties || name !== 'echo') return declared ?? UNKNOWN
  return templateSchema(get('with', 'arguments') ?? {})
}

function agentSchema(get: Getter, { agents }: Catalog): Schema {
  const own = agents.find(({ name }) => name === get('with', 'agent'))?.outputSchema
  const reply = get('with', 'reply') ?? get('with', 'finish') ?? own
  const fields = typeof reply === 'object' && reply !== null ? { ...FIELDS.agent, data: reply as Schema } : FIELDS.agent
  if (get('with', 'conversation') === undefined) return exactly(fields)
  const { message: _, ...withoutText } = fields
  return exactly({ ...withoutText, ...FIELDS.agentInConversation })
}
