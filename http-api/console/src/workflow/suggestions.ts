import { isStructured } from './scalar'
import type { Schema } from '../workflows/schema'
import { toWords } from './condition'
import { declaredInput, hasRun, latestOf, variablesOf, type DataFlow, type State } from './dataFlow'
import { expressionsIn, type FieldRead } from './fieldReads'
import {
  addressOf,
  approvedArguments,
  mayBeLeftOver,
  namedValues,
  savedAddress,
  soleOutput,
  WORKFLOW_INPUT,
  type Address,
} from './namedValues'
import { heading } from './names'
import { fieldSchema, templateSchema, UNKNOWN } from './outputs'
import { replacementOf, replacementsAt } from './replacements'
import { brief, childPath, partOf, type Examples } from './sample'
import type { Stage } from './sites'
import { value as field, type Block } from './tree'

/** A value that a field can read. */
export interface Suggestion {
  path: string
  /** The path that reads the same value by position, as a workflow that was written by hand may do. */
  alias?: string
  /** The step or the input that the value comes from, and its name there. */
  group: string
  name: string
  /** A real value, or an example of the right type. */
  value: unknown
  /** Shows the value of a recent run, and says if the value can be empty. */
  detail: string
  choices?: string[]
  /** Whether an approver's value has taken its place, so that menus leave it out. */
  isReplaced: boolean
  /** Whether its step may not have run. */
  canBeEmpty: boolean
}

/** A value with its fields. */
interface Source extends Omit<Address, 'keys'> {
  path: string
  alias?: string
  group?: string
  /** The name of the whole value, if it is offered. */
  whole?: string
  schema: Schema
  sample: unknown
  canBeEmpty?: boolean
}

const MAX_DEPTH = 4
const MAX_FIELDS = 80
const SAVED = 'Saved'
const RECEIVED = 'Received'

export const labelOf = ({ group, name }: Pick<Suggestion, 'group' | 'name'>) => `${group}: ${name}`

const groupOf = (block: Block | null) => (block ? heading(block.name) : 'Input')
const wordsOf = (keys: FieldRead['keys']) => keys.map((key) => (key === 0 ? 'first' : toWords(String(key)))).join(' ')

/** Steps in different lists can have the same name, so the step around them tells them apart. */
function distinctGroupOf({ steps }: DataFlow, block: Block | null): string {
  const all = [...steps.keys()]
  if (!block || !all.some((it) => it !== block && it.name === block.name)) return groupOf(block)
  const outer = all.find(({ lists }) => lists.some(({ blocks }) => blocks.includes(block)))
  return outer ? `${groupOf(block)} in ${groupOf(outer)}` : groupOf(block)
}

function nameOf({ block, holds, keys }: Address): string {
  const call = field(block?.task ?? null, 'call')
  if (holds === 'approved') return `approved ${wordsOf(keys)}`
  if (call === 'approval' && keys[0] === 'data') return `approved ${wordsOf(keys.slice(1)) || 'values'}`
  return call === 'model' && keys.join('.') === 'choices.0.message.content' ? 'reply' : wordsOf(keys) || 'whole result'
}

/** Names a value as the menus do: "Refund: approved amount". */
export const describeAddress = (address: Address) =>
  labelOf({ group: address.holds === 'saved' ? SAVED : groupOf(address.block), name: nameOf(address) })

/** Lists the values that a part of a step can read: those of earlier steps, the nearest first, and then the inputs. */
export function suggestions(flow: DataFlow, block: Block, stage: Stage, examples?: Examples): Suggestion[] {
  const state = flow.steps.get(block)![stage]
  const replaced = replacementsAt(flow, state).filter(({ isCertain }) => isCertain)
  const sources = [...stepSources(flow, block, state, examples), ...otherSources(flow, block, state, examples)]
  const all = sources.flatMap((source) =>
    fieldsOf(source.schema, source.sample, [])
      .slice(0, MAX_FIELDS)
      .flatMap(({ keys, schema, sample }): Suggestion[] => {
        if (keys.length === 0 && !source.whole) return []
        const address = source.holds === 'saved' ? savedAddress(state, keys) : { ...source, keys }
        const choices =
          Array.isArray(schema.enum) && schema.enum.every((it) => typeof it === 'string') ? schema.enum : undefined
        return [
          {
            path: keys.reduce<string>(childPath, source.path),
            alias: source.alias && keys.reduce<string>(childPath, source.alias),
            group: source.group ?? distinctGroupOf(flow, source.block),
            name: keys.length === 0 ? source.whole! : nameOf(address),
            value: sample ?? example(schema),
            detail: [
              sample !== undefined && `For example: ${brief(sample)}`,
              source.canBeEmpty && 'Empty if that step did not run',
            ]
              .filter(Boolean)
              .join(' · '),
            choices,
            canBeEmpty: !!source.canBeEmpty,
            isReplaced: source.group !== RECEIVED && !!replacementOf(flow, address, replaced),
          },
        ]
      }),
  )
  return all.filter(({ path }, index) => all.findIndex((other) => other.path === path) === index)
}

function stepSources(flow: DataFlow, reader: Block, state: State, examples?: Examples): Source[] {
  const received = soleOutput(flow, state.value)
  const isEarlier = (block: Block) =>
    latestOf(state, block).some((it) => it.block && (!it.via || it.via.body.to <= reader.body.from))
  const named = namedValues(flow)
    .filter(({ block }) => isEarlier(block) && !mayBeLeftOver(state, block, reader))
    .toReversed()
    .map(({ block, holds, key }): Source => {
      const shared = { block, holds, path: `$context.${key}`, canBeEmpty: !hasRun(state, block) }
      if (holds === 'approved') return { ...shared, ...approvedValues(flow, block, examples) }
      const { schema } = flow.steps.get(block)!.output.value[0]!
      const alias = received?.block === block ? '.' : undefined
      return { ...shared, alias, whole: 'whole result', schema, sample: examples?.output(block) }
    })
  // A step's own result, and a step in a map, have no name, so they are read by position.
  const isNamed = (block: Block | null) =>
    block ? named.some((it) => it.block === block && it.holds === 'result') : !!soleOutput(flow, [flow.start])
  const unnamed = state.value.filter(
    ({ block, part, via }) => !via && part !== 'other' && (part !== 'output' || !isNamed(block)),
  )
  const positional = unnamed.map(({ block, schema, part }): Source => ({
    block,
    holds: 'result',
    path: '.',
    whole: 'whole result',
    schema,
    sample: block && part === 'output' ? examples?.output(block) : undefined,
    ...((state.value.length > 1 || part === 'input') && { group: RECEIVED }),
  }))
  return [...positional, ...named]
}

function approvedValues(flow: DataFlow, block: Block, examples?: Examples): Pick<Source, 'schema' | 'sample'> {
  const tool = flow.catalog.tools.find(({ name }) => name === field(block.task, 'with', 'tool'))
  const declared = (tool?.parameters as Schema | undefined)?.properties
  const schemaOf = (name: string) => declared?.[name] ?? templateSchema(field(block.task, 'with', 'arguments', name))
  const properties = Object.fromEntries(approvedArguments(flow, block).map((name) => [name, schemaOf(name)]))
  return { schema: { properties, additionalProperties: false }, sample: examples?.sent(block) }
}

/** Lists the items of the loops around a step, the workflow's input, and the keys that an author has exported. */
function otherSources(flow: DataFlow, reader: Block, state: State, examples?: Examples): Source[] {
  const items = flow.steps
    .get(reader)!
    .loops.toReversed()
    .map((loop): Source => {
      const [path] = variablesOf(loop)
      const shared = { block: loop, holds: 'item', group: groupOf(loop), path: path! } as const
      if (loop.kind === 'try')
        return { ...shared, schema: { properties: { title: {}, detail: {} } }, sample: undefined }
      return { ...shared, whole: toWords(path!.slice(1)), ...itemOf(flow, loop, examples) }
    })
  const schema = declaredInput(flow.workflow)
  const alias = soleOutput(flow, state.value) === flow.start ? '.' : undefined
  const whole = schema.type === 'array' ? 'all' : undefined
  const input: Source = {
    block: null,
    holds: 'result',
    path: WORKFLOW_INPUT,
    alias,
    whole,
    schema,
    sample: examples?.input,
  }
  const exported = [...flow.exports].flatMap(([block, { entries }]) =>
    entries
      .filter(({ key, holds }) => holds !== 'kept' && latestOf(state, key).some((it) => it.block === block))
      .filter(({ key }) => !namedValues(flow).some((it) => it.key === key)),
  )
  const isOpen = latestOf(state, '*').some(({ block }) => block && !flow.exports.get(block)!.isKnown)
  const sampled = Object.entries(examples?.context ?? {}).filter(
    ([key]) => !namedValues(flow).some((it) => it.key === key),
  )
  const saved = {
    properties: Object.fromEntries(exported.map(({ key }) => [key, UNKNOWN])),
    additionalProperties: isOpen,
  }
  return [
    ...items,
    input,
    {
      block: null,
      holds: 'saved',
      group: SAVED,
      path: '$context',
      schema: saved,
      sample: Object.fromEntries(sampled),
    },
  ]
}

/** Describes the items of a loop by the list that it reads. */
function itemOf(flow: DataFlow, loop: Block, examples?: Examples): Pick<Source, 'schema' | 'sample'> {
  const site = flow.sites.find(({ block, keys }) => block === loop && keys[1] === 'in')
  const read = site && expressionsIn(site.text, true)[0]?.reads[0]
  const isPath = read && /^[\s${}]*$/.test(site.text.slice(0, read.from) + site.text.slice(read.end))
  const list = isPath ? addressOf(flow, site, read) : null
  if (list?.holds !== 'result') return { schema: UNKNOWN, sample: undefined }
  const schema = list.block ? flow.steps.get(list.block)!.output.value[0]!.schema : declaredInput(flow.workflow)
  const sample = [...list.keys, 0].reduce(partOf, list.block ? examples?.output(list.block) : examples?.input)
  return { schema: fieldSchema(schema, list.keys)?.items ?? UNKNOWN, sample }
}

/** Lists the fields that a schema declares, and those of a real value that the schema allows. */
function fieldsOf(
  given: Schema,
  sample: unknown,
  keys: FieldRead['keys'],
): { keys: FieldRead['keys']; schema: Schema; sample: unknown }[] {
  const schema = isStructured(given) ? given : UNKNOWN
  if (schema.optional && sample === undefined) return []
  const seen = isStructured(sample) && !Array.isArray(sample) ? Object.keys(sample) : []
  const names = keys.length < MAX_DEPTH ? [...new Set([...Object.keys(schema.properties ?? {}), ...seen])] : []
  const inner = names.flatMap((name) => {
    const part = fieldSchema(schema, [name])
    return part ? fieldsOf(part, partOf(sample, name), [...keys, name]) : []
  })
  if (inner.length > 0) return inner
  const hasFirst = schema.items && (keys.length === 0 || (keys.length === 1 && schema.items.properties))
  return [
    ...(hasFirst ? fieldsOf(schema.items!, partOf(sample, 0), [...keys, 0]) : []),
    { keys, schema, sample: sample ?? undefined },
  ]
}

function example(schema: Schema): unknown {
  const given = schema.enum ?? schema.examples
  if (Array.isArray(given) && given.length > 0) return given[0]
  const examples: Record<string, unknown> = { boolean: true, integer: 0, number: 0, array: [], object: {} }
  return examples[String([schema.type].flat()[0])] ?? ''
}

const isReliable = ({ isReplaced, canBeEmpty }: Suggestion) => !isReplaced && !canBeEmpty

/** Returns the name and the condition of a new branch, using a field of the nearest step. */
export function defaultBranch(offered: Suggestion[]): { name: string; when: string } {
  const nearest = offered.filter(isReliable).filter(({ group }, _, [first]) => group === first!.group)
  const fields = nearest.filter(({ name, value }) => typeof value !== 'object' && name !== 'whole result')
  const found = fields.find(({ choices, value }) => choices || typeof value === 'boolean') ?? fields[0]
  if (!found) {
    const { path = WORKFLOW_INPUT, value } = nearest[0] ?? {}
    return { name: 'hasValue', when: `\${ ${path} != ${Array.isArray(value) ? '[]' : 'null'} }` }
  }
  const { path, value, choices } = found
  const name = found.name === 'decision' && value === 'approve' ? 'approved' : 'matches'
  const comparison = value === '' && !choices ? '!=' : '=='
  return { name, when: `\${ ${path} ${comparison} ${JSON.stringify(value)} }` }
}

/** Returns the list that a new loop iterates over: the nearest one, or else an example. */
export const defaultList = (offered: Suggestion[]) =>
  `\${ ${offered.find((it) => Array.isArray(it.value) && isReliable(it))?.path ?? '[1, 2, 3]'} }`
