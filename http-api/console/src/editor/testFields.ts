import { parseNumber } from '../api/exactJson'
import { positionalOrigins, type DataFlow } from '../workflow/dataFlow'
import type { FieldRead } from '../workflow/fieldReads'
import { addressOf, editableArguments, soleOutput } from '../workflow/namedValues'
import { fieldSchema, resultSchema, templateSchema, UNKNOWN } from '../workflow/outputs'
import { partOf } from '../workflow/sample'
import { isStructured } from '../workflow/scalar'
import { same, value, type Block } from '../workflow/tree'
import type { Schema } from '../workflows/schema'

type Keys = FieldRead['keys']

/** One field of a test's form. Its schema is empty if its type is unknown. */
export interface TestField {
  keys: Keys
  schema: Schema
}

/** Lists the fields that the workflow reads from a step's result, or with null from its own input. */
export function readFields(flow: DataFlow, block: Block | null): TestField[] {
  const isShaped = block ? block.task!.hasIn(['output', 'as']) : !soleOutput(flow, [flow.start])
  const all = flow.sites.flatMap((site) =>
    site.reads.flatMap((read): Keys[] => {
      const isPositional = positionalOrigins(flow, site, read)?.some(
        (it) => it.block === block && it.part === (block && isShaped ? 'result' : 'output'),
      )
      const address = addressOf(flow, site, read)
      if (address?.block === block && address.holds === 'result' && !(block && isShaped)) return [address.keys]
      return isPositional ? [read.keys] : []
    }),
  )
  const isAgent = value(block?.task ?? null, 'call') === 'agent'
  const wanted = [...(isAgent ? [['message']] : []), ...all].filter((keys) => keys.length > 0)
  const schema = (block && resultSchema(block, flow.catalog)) ?? UNKNOWN
  return wanted
    .filter((keys, index) => wanted.findIndex((other) => same(other, keys)) === index)
    .filter((keys) => !wanted.some((other) => other.length > keys.length && same(other.slice(0, keys.length), keys)))
    .map((keys) => ({ keys, schema: fieldSchema(schema, keys) ?? UNKNOWN }))
}

/** Lists the fields that the approver of a step can change. */
export function editableFields(flow: DataFlow, block: Block): TestField[] {
  const get = (...keys: string[]) => value(block.task, 'with', ...keys)
  if (value(block.task, 'call') === 'approval') {
    const declared = (get('schema') as Schema | undefined)?.properties ?? templateSchema(get('data')).properties ?? {}
    return Object.entries(declared).flatMap(([name, schema]) => (schema.readOnly ? [] : [{ keys: [name], schema }]))
  }
  const parameters = (flow.catalog.tools.find(({ name }) => name === get('tool'))?.parameters ?? UNKNOWN) as Schema
  return editableArguments(flow, block).map((name) => ({
    keys: [name],
    schema: parameters.properties?.[name] ?? UNKNOWN,
  }))
}

/** Converts the fields of a test's input that were entered before their type changed between text and number. */
export function withDeclaredTypes(input: unknown, schema: Schema | undefined): unknown {
  return Object.entries(schema?.properties ?? {}).reduce((whole, [name, field]) => {
    const old = partOf(whole, name)
    if (typeof old === 'number' && field?.type === 'string') return withField(whole, [name], String(old))
    const isNumeric = field?.type === 'number' || field?.type === 'integer'
    return typeof old === 'string' && isNumeric ? withField(whole, [name], parseNumber(old) ?? old) : whole
  }, input)
}

/** Returns a copy of a value with one field set, or removed if it is undefined. */
export function withField(whole: unknown, [key, ...rest]: Keys, part: unknown): unknown {
  if (key === undefined) return part
  const old = (isStructured(whole) ? whole : {}) as Record<string, unknown>
  const next = withField(old[key], rest, part)
  if (typeof key === 'number') return Object.assign(Array.isArray(old) ? [...old] : [], { [key]: next ?? null })
  const { [key]: _, ...others } = old
  return next === undefined ? others : { ...old, [key]: next }
}
