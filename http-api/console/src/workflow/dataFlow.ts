import type { Schema } from '../workflows/schema'
import { casesOf, thenOf } from './lanes'
import { heading } from './names'
import { EVENT, resultSchema, templateSchema, UNKNOWN, type Catalog } from './outputs'
import { value, type Block, type List, type Workflow } from './tree'

/** A value that can reach a step. `step` is the heading of the step that returned it, or null for the workflow's input. */
export interface Origin { step: string | null; schema: Schema }

/** The values that `.` can have in the parts of a step. There are several where branches rejoin. */
export interface StepData {
  /** In `if` and `input.from`. */
  received: Origin[]
  /** In the step's own fields. */
  input: Origin[]
  /** In `output.as`. */
  result: Origin[]
  /** In `export.as`. */
  output: Origin[]
}

export interface DataFlow { workflowInput: Origin[]; steps: Map<Block, StepData> }

const ANYTHING: Origin = { step: null, schema: UNKNOWN }

/** Follows the values through a workflow without running it. A value that cannot be predicted has an empty schema. */
export function dataFlow(workflow: Workflow, catalog: Catalog): DataFlow {
  const steps = new Map<Block, StepData>()
  const workflowInput = inputOrigins(workflow)
  // An extension can replace the input and the output of any step.
  const extra = workflow.document.hasIn(['use', 'extensions']) ? [ANYTHING] : []

  function followList({ blocks }: List, entering: Origin[]): Origin[] {
    const arriving = [...blocks, null].map(() => new Set<Origin>())
    const send = (index: number, origins: Origin[]) => origins.forEach((origin) => arriving[index]?.add(origin))
    const targets = blocks.map((block, index) => successors(block).map((then) => indexOf(blocks, index, then)))
    send(0, entering)
    // The value of a jump backwards is not known yet when its target is analysed.
    targets.forEach((all, index) => all.filter((target) => target <= index).forEach((target) => send(target, [ANYTHING])))
    blocks.forEach((block, index) => {
      const received = [...arriving[index]!, ...extra]
      const output = followStep(block, received)
      if (block.kind !== 'raise') for (const target of targets[index]!) send(target, output)
      if (block.task?.has('if')) send(index + 1, received)
    })
    return [...arriving[blocks.length]!]
  }

  function followStep(block: Block, received: Origin[]): Origin[] {
    const own = (schema: Schema): Origin[] => [{ step: heading(block.name), schema }]
    const transform = (origins: Origin[], ...keys: string[]) =>
      block.task?.hasIn(keys) ? own(transformSchema(value(block.task, ...keys))) : origins
    const input = transform(received, 'input', 'from')
    const nested = block.lists.flatMap((list) => followNested(block, list, input))
    const schema = resultSchema(block, catalog)
    const passesInput = block.lists.every(({ role }) => role !== 'do' && role !== 'catch')
    const result = schema ? own(schema) : [...new Set([...nested, ...(passesInput ? input : [])])]
    const output = transform(result, 'output', 'as')
    steps.set(block, { received, input, result, output })
    return output
  }

  /** Analyses the steps inside a block, and returns the outputs that become the block's own. */
  function followNested(block: Block, list: List, input: Origin[]): Origin[] {
    switch (list.role) {
      case 'main': case 'do': case 'try': case 'catch': return followList(list, input)
      case 'branches': list.blocks.forEach((branch) => followStep(branch, input)); return []
      case 'compensate': followList(list, [ANYTHING]); return []
      case 'each': followList(list, block.kind === 'call' ? input : [...input, ANYTHING]); return []
    }
  }

  const from = workflow.document.getIn(['input', 'from']) !== undefined
  if (workflow.main) followList(workflow.main, from ? [ANYTHING] : workflowInput)
  return { workflowInput, steps }
}

/** A string in `input.from` or `output.as` is an expression even without `${ }`. */
const transformSchema = (transform: unknown) => (typeof transform === 'string' ? UNKNOWN : templateSchema(transform))

function successors(block: Block): string[] {
  const next = thenOf(block) ?? 'continue'
  if (block.kind !== 'switch') return [next]
  const cases = casesOf(block)
  return [...cases.map(({ then }) => then), ...(cases.some(({ when }) => when === null) ? [] : [next])]
}

/** Returns the position that a `then` leads to, or -1 if the workflow ends. */
function indexOf(blocks: Block[], index: number, then: string): number {
  if (then === 'continue') return index + 1
  return then === 'exit' ? blocks.length : blocks.findIndex(({ name }) => name === then)
}

function inputOrigins({ document }: Workflow): Origin[] {
  const root = document.toJS() as { input?: { schema?: { document?: Schema } }; schedule?: { on?: unknown } } | null
  const declared = root?.input?.schema?.document
  if (declared?.properties) {
    const isComposed = ['allOf', 'anyOf', 'oneOf', 'patternProperties', '$ref'].some((keyword) => keyword in declared)
    return [{ step: null, schema: { additionalProperties: isComposed, ...declared } }]
  }
  return root?.schedule?.on ? [{ step: null, schema: { type: 'array', items: EVENT } }] : [ANYTHING]
}
