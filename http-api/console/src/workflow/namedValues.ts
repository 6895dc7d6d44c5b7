import { isMap, isNode, visit } from 'yaml'
import {
  latestOf,
  positionalOrigins,
  stateAt,
  transformsInput,
  variablesOf,
  type DataFlow,
  type Origin,
  type State,
} from './dataFlow'
import { approvedJq } from './exports'
import type { FieldRead } from './fieldReads'
import { isStructured } from './scalar'
import { sharing, type Site } from './sites'
import { every, same, value, type Block } from './tree'

/** The key of `$context` under which later steps read a step's result or its approved arguments. */
export interface NamedValue {
  block: Block
  holds: 'result' | 'approved'
  key: string
  /** Whether the step exports it already. */
  isSaved: boolean
}

export const WORKFLOW_INPUT = '$workflow.input'
const MAX_EXACT_DIGITS = 15

/** Returns the key that the editor prefers for a step with this name. */
export const keyFor = (name: string, holds: NamedValue['holds']) =>
  name.replace(/\W+(\w?)/g, (_, letter: string) => letter.toUpperCase()).replace(/^(?=\d|$)/, 'step') +
  (holds === 'approved' ? 'Approved' : '')

/** Lists the reads of one key of `$context`. */
export const readsOfKey = ({ sites }: DataFlow, key: string): { site: Site; read: FieldRead }[] =>
  sites.flatMap((site) =>
    site.reads.filter((it) => it.root === '$context' && it.keys[0] === key).map((read) => ({ site, read })),
  )

/** Lists the keys of `$context` that a workflow reads or sets. */
export const usedKeys = ({ sites, exports }: DataFlow) =>
  new Set([
    ...[...exports.values()].flatMap(({ entries }) => entries.map(({ key }) => key)),
    ...sites.flatMap(({ reads }) => reads.filter(({ root }) => root === '$context').map(({ keys }) => String(keys[0]))),
  ])

const cache = new WeakMap<DataFlow, NamedValue[]>()

/** Lists the values that have a name or can get one. A key that the workflow uses otherwise is never given to a step. */
export function namedValues(flow: DataFlow): NamedValue[] {
  if (!cache.has(flow)) cache.set(flow, nameValues(flow))
  return cache.get(flow)!
}

function nameValues(flow: DataFlow): NamedValue[] {
  const taken = usedKeys(flow)
  const isShared = sharing(flow.workflow)
  const isOpen = acceptsKeys(flow) && [...flow.exports.keys()].every((block) => !block.anchor && !isShared(block.body))
  return [...every(flow.workflow.main)].flatMap((block) => {
    const { output, loops } = flow.steps.get(block)!
    // The items of a map run at the same time and share one context, so each would overwrite the others' values.
    if (loops.some(({ kind }) => kind === 'call')) return []
    const hasResult =
      output.value.length === 1 && output.value[0]!.block === block && output.value[0]!.part === 'output'
    const hasArguments = savesArguments(flow, block) || approvedArguments(flow, block).length > 0
    const kinds = (['result', 'approved'] as const).filter((holds) => (holds === 'result' ? hasResult : hasArguments))
    return kinds.flatMap((holds): NamedValue[] => {
      const saved = flow.exports.get(block)?.entries.find((it) => it.holds === holds && isOwnKey(flow, block, it.key))
      if (saved) return [{ block, holds, key: saved.key, isSaved: true }]
      if (!isOpen || block.anchor || isShared(block.body)) return []
      const key = freeKey(keyFor(block.name, holds), taken)
      taken.add(key)
      return [{ block, holds, key, isSaved: false }]
    })
  })
}

export function freeKey(wanted: string, taken: Set<string>): string {
  let key = wanted
  for (let i = 2; taken.has(key); i++) key = `${wanted}${i}`
  return key
}

/** A key is a step's own if no other step sets it, and no read can get it from an export that has replaced it. */
function isOwnKey(flow: DataFlow, block: Block, key: string): boolean {
  const isSetElsewhere = [...flow.exports].some(
    ([other, { entries }]) => other !== block && entries.some((it) => it.key === key && it.holds !== 'kept'),
  )
  return (
    !isSetElsewhere && readsOfKey(flow, key).every(({ site }) => !replacers(stateAt(flow, site), block, key).length)
  )
}

/** Lists the steps whose exports can replace the key of a step before a point is reached. */
export const replacers = (state: State, block: Block, key: string): Block[] =>
  latestOf(state, key).flatMap((it) => (it.block && it.block !== block ? [it.block] : []))

/** A further key is harmless only if the context is always an object, and nothing reads or validates it as a whole. */
function acceptsKeys({ workflow, sites, exports, steps }: DataFlow): boolean {
  const readsWhole = ({ block, keys, reads }: Site) => {
    const merged = keys[0] === 'export' && exports.get(block!)?.merges ? 1 : 0
    const whole = reads.filter((it) => it.root === '$context' && typeof it.keys[0] !== 'string')
    return whole.length > (exports.get(block!)?.isKnown ? 0 : merged)
  }
  const exportsObject = (block: Block) =>
    exports.get(block)!.isObject ||
    (/^(\$\{)?\s*\.\s*\}?$/.test(exports.get(block)!.text) &&
      steps.get(block)!.output.value.every(({ schema }) => schema.type === 'object'))
  return (
    !sites.some(readsWhole) &&
    [...exports.keys()].every(exportsObject) &&
    ![...steps.keys()].some(({ task }) => task?.hasIn(['export', 'schema'])) &&
    !usesContextElsewhere({ workflow })
  )
}

/** Returns whether a function or an extension, which the diagram does not show, reads or sets the context. */
export const usesContextElsewhere = ({ workflow }: Pick<DataFlow, 'workflow'>) =>
  /\$context|"export":/.test(JSON.stringify(workflow.document.get('use') ?? null))

const toolAsks = ({ catalog }: DataFlow, { task }: Block) =>
  ['always', 'conditional'].includes(
    catalog.tools.find(({ name }) => name === value(task, 'with', 'tool'))?.approvalNeed?.when ?? '',
  )

/** Lists the arguments of a call that an approver can change. Those whom a tool or a policy asks can change all. */
export function editableArguments(flow: DataFlow, block: Block): string[] {
  const given = value(block.task, 'with', 'arguments')
  const listed = [value(block.task, 'with', 'approval', 'editable') ?? []].flat().map(String)
  return [...new Set([...(toolAsks(flow, block) && isStructured(given) ? Object.keys(given) : []), ...listed])]
}

/** Lists the arguments of a call that people approve, because the step, its tool or a policy asks them. */
export function approvedArguments(flow: DataFlow, block: Block): string[] {
  const { task } = block
  const given = task?.getIn(['with', 'arguments'], true)
  if (value(task, 'call') !== 'tool' || !isMap(given)) return []
  if (!task!.hasIn(['with', 'approval']) && !toolAsks(flow, block) && !savesArguments(flow, block)) return []
  const names = new Set([...given.items.map(({ key }) => String(key)), ...editableArguments(flow, block)])
  return [...names].filter((name) => isRepeatable(given.get(name, true)) && !canDrift(flow, block, name))
}

/** Returns whether an argument could have another value when its call ends, or means something else in an export. */
function canDrift(flow: DataFlow, block: Block, name: string): boolean {
  const { input } = flow.steps.get(block)!
  const drifts = ({ root, keys: [key] }: FieldRead) =>
    root === '$context'
      ? typeof key !== 'string' ||
        usesContextElsewhere(flow) ||
        latestOf(input, key).some(({ via }) => via?.kind === 'fork')
      : ['$task', '$runtime'].includes(root) || (root === '$workflow' && (key ?? 'lastRetry') === 'lastRetry')
  const isLoose = flow.workflow.document.getIn(['evaluate', 'mode']) === 'loose'
  const sites = flow.sites.filter((it) => it.block === block && same(it.keys.slice(0, 3), ['with', 'arguments', name]))
  // In loose mode, only the run decides whether a text without `${ }` is an expression.
  const hasBareText = (given: unknown): boolean =>
    isStructured(given)
      ? Object.values(given).some(hasBareText)
      : typeof given === 'string' && !/^\s*\$\{[^]*\}\s*$/.test(given)
  return (
    sites.some(({ reads }) => reads.some(drifts)) ||
    (isLoose && hasBareText(value(block.task, 'with', 'arguments', name)))
  )
}

const savesArguments = ({ exports }: DataFlow, block: Block) =>
  !!exports.get(block)?.entries.some(({ holds }) => holds === 'approved')

/** The export evaluates an argument again, so a copy of it must give the same value and hold no secret. */
function isRepeatable(argument: unknown): boolean {
  let result = true
  if (!isNode(argument)) return result
  visit(argument, {
    Alias: () => void (result = false),
    Scalar(_, { value: given, source = '' }) {
      if (typeof given === 'number' && source.length > MAX_EXACT_DIGITS) result = false
      if (/\$\{[^]*(\bnow\b|\$secrets|\$authorization)/.test(String(given))) result = false
    },
  })
  return result
}

/** Returns the expression that saves those approved arguments of a step that are read under its key. */
export function approvedExport(flow: DataFlow, block: Block, key: string): string {
  const isRead = (name: string) => readsOfKey(flow, key).some(({ read }) => (read.keys[1] ?? name) === name)
  return approvedJq(block, approvedArguments(flow, block).filter(isRead))
}

/** A field of a value, whichever way it is read. */
export interface Address {
  block: Block | null
  /** `item` belongs to a loop, and `saved` to the step whose author has exported the first of the keys. */
  holds: NamedValue['holds'] | 'item' | 'saved'
  keys: FieldRead['keys']
}

/** Returns the field that a read refers to, if that is certain. */
export function addressOf(flow: DataFlow, site: Site, read: FieldRead): Address | null {
  if (read.root === WORKFLOW_INPUT) return { block: null, holds: 'result', keys: read.keys }
  const named = read.root === '$context' && namedValues(flow).find(({ key }) => key === read.keys[0])
  if (named) return { block: named.block, holds: named.holds, keys: read.keys.slice(1) }
  if (read.root === '$context') return read.keys.length > 0 ? savedAddress(stateAt(flow, site), read.keys) : null
  const loop = site.block && flow.steps.get(site.block)!.loops.findLast((it) => variablesOf(it)[0] === read.root)
  if (loop) return { block: loop, holds: 'item', keys: read.keys }
  const origin = soleOutput(flow, positionalOrigins(flow, site, read) ?? [])
  return origin && { block: origin.block, holds: 'result', keys: read.keys }
}

/** Returns the address of a field of `$context`. It has no step if several steps may have set it. */
export function savedAddress(state: State, keys: FieldRead['keys']): Address {
  const writers = new Set(latestOf(state, String(keys[0])).flatMap(({ block }) => block ?? []))
  return { block: writers.size === 1 ? [...writers][0]! : null, holds: 'saved', keys }
}

/** Returns whether a step may have run in this round of a loop around the reader, or else in an earlier round. */
export function mayBeLeftOver(state: State, block: Block, reader: Block): boolean {
  const rounds = latestOf(state, block).flatMap(({ block: ran, via }) =>
    ran && via?.kind !== 'fork' ? [!!via && reader.body.from < via.body.to] : [],
  )
  return rounds.includes(true) && rounds.includes(false)
}

/** Returns the only origin, if it is the workflow's input or the final value of a step in the same round. */
export function soleOutput(flow: DataFlow, [origin, ...others]: Origin[]): Origin | null {
  const isPlain = origin?.part === 'output' && !origin.via && others.length === 0
  return isPlain && !(origin === flow.start && transformsInput(flow.workflow)) ? origin : null
}
