import type { Schema } from '../workflows/schema'
import { changesKey, exportOf, type Export } from './exports'
import type { FieldRead } from './fieldReads'
import { casesOf, thenOf } from './lanes'
import { EVENT, resultSchema, templateSchema, UNKNOWN, type Catalog } from './outputs'
import { sitesOf, type Site, type Stage } from './sites'
import { every, value, type Block, type List, type Workflow } from './tree'

/** A place that a value can come from. Equal origins of one analysis are the same object. */
export interface Origin {
  /** The step, or null for the start of the workflow. */
  block: Block | null
  /** `output` is the final value of a step, and `result` the one before its `output.as`. */
  part: 'input' | 'result' | 'output' | 'export' | 'other'
  schema: Schema
  /** The loop in an earlier round of which, or the parallel step in another branch of which, the value was made. */
  via?: Block
}

/** What is known at one point of a workflow. There are several origins where branches rejoin. */
export interface State {
  /** The origins of `.`. */
  value: Origin[]
  /** For each step its latest execution, and for each key of `$context` its latest export. */
  latest: Map<Block | string, Origin[]>
}

export interface StepData extends Record<Stage, State> {
  /** The loops around the step, innermost last. */
  loops: Block[]
  /** For a step that returns a list, the origins of the items. */
  collected: Origin[][]
}

export interface DataFlow {
  workflow: Workflow
  catalog: Catalog
  start: Origin
  steps: Map<Block, StepData>
  end: State
  exports: Map<Block, Export>
  sites: Site[]
}

/** Stands for a step that has not run, and for a key that no step has set. */
export const NOTHING: Origin = { block: null, part: 'export', schema: UNKNOWN }
/** Stands for the keys of `$context` that the workflow never names. */
const OTHER_KEYS = '*'
const UNREACHED: State = { value: [], latest: new Map() }
const MAX_PASSES = 20

export const isReached = (state: State) => state.latest.size > 0
export const latestOf = ({ latest }: State, slot: Block | string): Origin[] =>
  latest.get(slot) ?? (typeof slot === 'string' ? latest.get(OTHER_KEYS) : undefined) ?? [NOTHING]

/** Returns whether a step has run on every path to a point, and in the same round. */
export const hasRun = (state: State, block: Block) => latestOf(state, block).every((it) => it.block && !it.via)

export const stateAt = ({ steps, end }: DataFlow, { block, stage }: Pick<Site, 'block' | 'stage'>): State =>
  block ? steps.get(block)![stage] : end

/** Returns the origins of a read that depends on the position of its step, and null for any other read. */
export function positionalOrigins(flow: DataFlow, site: Site, { root, keys }: FieldRead): Origin[] | null {
  const stages: Record<string, Stage> = {
    '.': site.stage,
    $input: site.stage === 'received' ? 'received' : 'input',
    $output: site.stage,
    '$task.input': 'received',
    '$task.output': 'result',
    ...(keys.length === 0 && { $task: 'received' }),
  }
  if (!site.block && root === '$input') return [flow.start]
  return root in stages ? stateAt(flow, { block: site.block, stage: stages[root]! }).value : null
}

/** Returns the variables that a loop or an error handler gives to its steps, the item first. */
export function variablesOf({ kind, task }: Block): string[] {
  const name = (fallback: string, ...keys: string[]) => `$${String(value(task, ...keys) ?? fallback)}`
  if (kind === 'try') return [name('error', 'catch', 'as')]
  const section = kind === 'for' ? 'for' : kind === 'listen' ? 'foreach' : 'with'
  return [name('item', section, kind === 'listen' ? 'item' : 'each'), name('index', section, 'at')]
}

/** Follows the values through a workflow without running it. A value that cannot be predicted has an empty schema. */
export function dataFlow(workflow: Workflow, catalog: Catalog): DataFlow {
  const blocks = [...every(workflow.main)]
  const exports = new Map(
    blocks.flatMap((block) => [exportOf(workflow, block) ?? []].flat().map((it) => [block, it] as const)),
  )
  const sites = sitesOf(workflow, exports)
  const keys = new Set([OTHER_KEYS, ...[...exports.values()].flatMap(({ entries }) => entries.map(({ key }) => key))])
  const start: Origin = { block: null, part: 'output', schema: inputSchema(workflow) }
  // An extension can replace the input and the output of any step.
  const extra: Origin[] = workflow.document.hasIn(['use', 'extensions']) ? [{ ...NOTHING, part: 'other' }] : []
  const steps = new Map<Block, StepData>()
  const origins = new Map<Block, Origin[]>(blocks.map((block) => [block, []]))
  /** What arrives at a step by a jump backwards, and at a loop's list from its own end. It grows with every pass. */
  const returning = new Map<Block | List, State>()
  let [ended, hasGrown] = [UNREACHED, false]

  function origin(block: Block, part: Origin['part'], schema = UNKNOWN, via?: Block): Origin {
    const known = origins.get(block)!
    const found = known.find((it) => it.part === part && it.via === via)
    return found ?? known[known.push({ block, part, schema, via }) - 1]!
  }

  /** Records that a step has run, or with `perhaps` that it may have. */
  function afterStep(state: State, block: Block, perhaps = false, via?: Block): State {
    if (!isReached(state)) return state
    const given = exports.get(block)
    const latest = new Map(state.latest)
    const own = [origin(block, 'export', UNKNOWN, via)]
    for (const slot of [block, ...[...keys].filter((key) => given && changesKey(given, key))]) {
      latest.set(slot, perhaps ? union(latestOf(state, slot), own) : own)
    }
    return { ...state, latest }
  }

  const afterAny = (state: State, some: Block[], via?: Block) =>
    some.reduce((it, block) => afterStep(it, block, true, via), state)

  /** Sends a state back to the start of a loop, and marks the values that the loop's steps have made. */
  function sendBack(to: Block | List, state: State, loop: Block, inside: Block[]) {
    const age = (all: Origin[]) =>
      union(
        [],
        all.map((it) => (it.block && inside.includes(it.block) ? origin(it.block, it.part, it.schema, loop) : it)),
      )
    const before = returning.get(to) ?? UNREACHED
    const now = join(before, {
      value: age(state.value),
      latest: new Map([...state.latest].map(([slot, all]) => [slot, age(all)])),
    })
    hasGrown ||= size(now) > size(before)
    returning.set(to, now)
  }

  /** Returns the states at the end of the list and at its `exit`. */
  function followList(list: Block[], entering: State, scope: Scope): [State, State] {
    const arriving = [entering, ...list.map(() => UNREACHED)]
    let exited = UNREACHED
    list.forEach((block, index) => {
      const received = join(arriving[index]!, returning.get(block) ?? UNREACHED)
      const output = followStep(block, received, scope)
      if (block.task?.has('if')) arriving[index + 1] = join(arriving[index + 1]!, received)
      for (const then of block.kind === 'raise' || !isReached(output) ? [] : successors(block)) {
        const target = then === 'continue' ? index + 1 : list.findIndex(({ name }) => name === then)
        if (then === 'end') ended = join(ended, output)
        else if (target < 0) exited = join(exited, output)
        else if (target > index) arriving[target] = join(arriving[target]!, output)
        else sendBack(list[target]!, output, block, within(list.slice(target, index + 1)))
      }
    })
    return [arriving.at(-1)!, exited]
  }

  function followStep(block: Block, arriving: State, scope: Scope): State {
    const transform = (state: State, part: Origin['part'], ...field: string[]): State =>
      block.task?.hasIn(field)
        ? { ...state, value: [origin(block, part, transformSchema(value(block.task, ...field)))] }
        : state
    const received = { ...arriving, value: union(arriving.value, extra) }
    const input = transform(received, 'input', 'input', 'from')
    const { done, round = input, error = input, collected = [] } = followInside(block, input, scope)
    const schema = resultSchema(block, catalog)
    const result = schema
      ? { ...done, value: [origin(block, block.task?.hasIn(['output', 'as']) ? 'result' : 'output', schema)] }
      : done
    const output = transform(result, 'output', 'output', 'as')
    const unknown = [origin(block, 'other')]
    const { beside, loops } = scope
    steps.set(block, {
      received: beside(received),
      input: beside(input),
      result: beside(result),
      output: beside(output),
      round: beside(round),
      error: beside({ ...error, value: unknown }),
      loops,
      collected,
    })
    const after = afterStep(output, block)
    followList(listOf(block, 'compensate')?.blocks ?? [], { ...after, value: unknown }, scope)
    return after
  }

  function followInside(
    block: Block,
    input: State,
    scope: Scope,
  ): { done: State; round?: State; error?: State; collected?: Origin[][] } {
    const follow = (list: Block[], state: State, inner = scope) => join(...followList(list, state, inner))
    const inLoop = { ...scope, loops: [...scope.loops, block] }
    const parallelTo = (others: Block[]) => (state: State) => afterAny(scope.beside(state), within(others), block)
    const [each, attempt, handler, branches] = (['each', 'try', 'catch', 'branches'] as const).map((role) =>
      listOf(block, role),
    )
    if (branches) {
      const ends = branches.blocks.map((branch) =>
        follow([branch], input, { ...scope, beside: parallelTo(branches.blocks.filter((it) => it !== branch)) }),
      )
      const inside = within(branches.blocks)
      const done =
        value(block.task, 'fork', 'compete') === true ? afterAny(input, inside) : joinAll(input, ends, inside)
      return { done, collected: ends.map((it) => it.value) }
    }
    if (each && block.kind === 'call') {
      const end = follow(each.blocks, input, { ...inLoop, beside: parallelTo(each.blocks) })
      return { done: afterAny(input, within(each.blocks), block), collected: [end.value] }
    }
    if (each) {
      const first = block.kind === 'listen' ? { ...input, value: [origin(block, 'other')] } : input
      const round = join(first, returning.get(each) ?? UNREACHED)
      const [end, exited] = followList(each.blocks, round, inLoop)
      sendBack(each, end, block, within(each.blocks))
      return { done: join(round, exited), round, collected: block.kind === 'listen' ? [end.value] : [] }
    }
    if (!attempt) return { done: follow(listOf(block, 'do')?.blocks ?? [], input) }
    const retries = !!block.task?.hasIn(['catch', 'retry'])
    const inside = within(attempt.blocks)
    const succeeded = follow(attempt.blocks, retries ? afterAny(input, inside, block) : input)
    const error = afterAny(input, inside)
    const handled = handler ? follow(handler.blocks, error, inLoop) : retries ? UNREACHED : error
    return { done: join(succeeded, handled), error }
  }

  const first: State = { value: [start], latest: new Map([...keys].map((key) => [key, [NOTHING]])) }
  const outermost: Scope = { loops: [], beside: (state) => state }
  let end: State
  let passes = 0
  do {
    hasGrown = false
    end = join(...followList(workflow.main?.blocks ?? [], first, outermost))
  } while (hasGrown && ++passes < MAX_PASSES)
  // A half-written step can have lists that its type never runs.
  for (const block of blocks) if (!steps.has(block)) followStep(block, UNREACHED, outermost)
  return { workflow, catalog, start, steps, end: join(end, ended), exports, sites }
}

interface Scope {
  loops: Block[]
  /** Adds what the steps of other branches may have done meanwhile. */
  beside: (state: State) => State
}

const listOf = ({ lists }: Block, role: List['role']) => lists.find((list) => list.role === role)
const within = (blocks: Block[]): Block[] =>
  blocks.flatMap((block) => [block, ...block.lists.flatMap((list) => within(list.blocks))])
const union = (a: Origin[], b: Origin[]) => (a === b ? a : [...new Set([...a, ...b])])
const size = ({ value: all, latest }: State) => [...latest.values()].reduce((sum, it) => sum + it.length, all.length)

/** Joins two paths of which a run takes one. */
function join(a: State, b: State): State {
  if (!isReached(a) || !isReached(b)) return isReached(a) ? a : b
  const slots = new Set([...a.latest.keys(), ...b.latest.keys()])
  return {
    value: union(a.value, b.value),
    latest: new Map([...slots].map((slot) => [slot, union(latestOf(a, slot), latestOf(b, slot))])),
  }
}

/** Joins parallel branches, which all run. An older origin survives only if it survives each of them. */
function joinAll(input: State, ends: State[], inside: Block[]): State {
  if (!ends.every(isReached)) return UNREACHED
  const survives = (slot: Block | string, it: Origin) =>
    (!it.via && inside.includes(it.block!)) || ends.every((end) => latestOf(end, slot).includes(it))
  const { latest } = ends.reduce(join, input)
  return {
    ...input,
    latest: new Map(
      [...latest].map(([slot, all]) => [
        slot,
        all.filter((it) => survives(slot, it) || (it.via && inside.includes(it.via))),
      ]),
    ),
  }
}

/** A string in `input.from` or `output.as` is an expression even without `${ }`. */
const transformSchema = (transform: unknown) => (typeof transform === 'string' ? UNKNOWN : templateSchema(transform))

function successors(block: Block): string[] {
  const next = thenOf(block) ?? 'continue'
  if (block.kind !== 'switch') return [next]
  const cases = casesOf(block)
  return [...cases.map(({ then }) => then), ...(cases.some(({ when }) => when === null) ? [] : [next])]
}

/** Returns the schema of `$workflow.input`. */
export function declaredInput({ document }: Workflow): Schema {
  const root = document.toJS() as { input?: { schema?: { document?: Schema } }; schedule?: { on?: unknown } } | null
  const declared = root?.input?.schema?.document
  if (declared?.properties) {
    const isComposed = ['allOf', 'anyOf', 'oneOf', 'patternProperties', '$ref'].some((keyword) => keyword in declared)
    return { additionalProperties: isComposed, ...declared }
  }
  return root?.schedule?.on ? { type: 'array', items: EVENT } : UNKNOWN
}

export const transformsInput = ({ document }: Workflow) => document.hasIn(['input', 'from'])
const inputSchema = (workflow: Workflow) => (transformsInput(workflow) ? UNKNOWN : declaredInput(workflow))
