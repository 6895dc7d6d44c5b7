/** The subset of JSON Schema that forms support. */
export interface Schema {
  $ref?: string
  type?: string | string[]
  title?: string
  description?: string
  default?: unknown
  const?: unknown
  enum?: unknown[]
  format?: string
  minimum?: number
  maximum?: number
  maxLength?: number
  minLength?: number
  pattern?: string
  properties?: Record<string, Schema>
  required?: string[]
  items?: Schema
  [other: string]: unknown
}

export type Shape = 'text' | 'long' | 'number' | 'whole' | 'yes' | 'choice' | 'texts' | 'group' | 'json'

export function resolved(schema: Schema, root: Schema): Schema {
  if (!schema.$ref?.startsWith('#/')) return schema
  const found = schema.$ref.slice(2).split('/').reduce<unknown>((node, part) => (node as Record<string, unknown> | undefined)?.[part.replaceAll('~1', '/').replaceAll('~0', '~')], root)
  return typeof found === 'object' && found !== null ? (found as Schema) : {}
}

/** Chooses the control for a schema. Values without a dedicated control are edited as JSON. */
export function shape(schema: Schema): Shape {
  const type = Array.isArray(schema.type) ? schema.type.filter((one) => one !== 'null')[0] : schema.type
  if (schema.enum) return 'choice'
  if (schema.oneOf || schema.anyOf || schema.allOf) return 'json'
  if (type === 'string') return (schema.maxLength ?? 0) > 200 ? 'long' : 'text'
  if (type === 'integer') return 'whole'
  if (type === 'number') return 'number'
  if (type === 'boolean') return 'yes'
  if (type === 'array') return schema.items?.type === 'string' && !schema.items.enum ? 'texts' : 'json'
  return schema.properties && (type === 'object' || type === undefined) ? 'group' : 'json'
}

/** Returns the initial value of a form, using only the defaults and constants in the schema. */
export function initialValue(given: Schema, root = given, depth = 0): unknown {
  const schema = resolved(given, root)
  if (schema.default !== undefined) return schema.default
  if (schema.const !== undefined) return schema.const
  if (shape(schema) !== 'group' || depth > 8) return undefined
  const parts = Object.entries(schema.properties!).map(([key, part]) => [key, initialValue(part, root, depth + 1)] as const).filter(([, value]) => value !== undefined)
  return parts.length > 0 || depth === 0 ? Object.fromEntries(parts) : undefined
}
