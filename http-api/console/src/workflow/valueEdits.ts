import {
  dataFlow,
  hasRun,
  isReached,
  latestOf,
  positionalOrigins,
  stateAt,
  variablesOf,
  type DataFlow,
  type Origin,
} from './dataFlow'
import { EditError, put, rename } from './edit'
import { removeEntry, setEntry } from './exports'
import { rebase, type FieldRead } from './fieldReads'
import { whole } from './history'
import {
  approvedExport,
  freeKey,
  keyFor,
  namedValues,
  readsOfKey,
  replacers,
  soleOutput,
  usedKeys,
  WORKFLOW_INPUT,
  type NamedValue,
} from './namedValues'
import { heading, joinWords } from './names'
import type { Catalog } from './outputs'
import { inSequence, type SectionEdit } from './sections'
import type { Site } from './sites'
import { apply, type Changes } from './text'
import { blockAt, every, read, same, type Block, type List, type Path, type Workflow } from './tree'

/** An edit that would give a step other values than before. The user may want that, and can repeat it with `isMeant`. */
export class ChangedMeaning extends EditError {}

export interface Rearrangement {
  /** The step that the edit moves. */
  moved?: Path
  /** Whether the user has accepted that a value changes. */
  isMeant?: boolean
}

const MAX_REPAIRS = 500

const after = (flow: DataFlow, changes: Changes) => dataFlow(read(apply(flow.workflow.text, changes)), flow.catalog)

/** Applies an edit, and then writes the exports that its reads need. */
export const withExports =
  (edit: SectionEdit, catalog: Catalog): SectionEdit =>
  (workflow) => {
    const before = dataFlow(workflow, catalog)
    return whole(workflow.text, writeExports(before, after(before, inSequence(edit)(workflow))).workflow.text)
  }

/** Makes the exports of `edited` provide the named values of `before` that it reads, and no others. */
export function writeExports(before: DataFlow, edited: DataFlow, values = namedValues(before)): DataFlow {
  let flow = edited
  for (let i = 0; i < MAX_REPAIRS; i++) {
    const twins = twinsOf(before.workflow, flow.workflow)
    let repair: Changes = []
    for (const named of values) if (repair.length === 0) repair = repairOf(before, flow, named, twins.get(named.block))
    if (repair.length === 0) return flow
    flow = after(flow, inSequence(() => repair)(flow.workflow))
  }
  throw new EditError('The editor cannot write the exports of this workflow. Edit them in the YAML tab.')
}

function repairOf(before: DataFlow, flow: DataFlow, { key, holds, block: old }: NamedValue, block?: Block): Changes {
  const reads = readsOfKey(flow, key)
  if (reads.length === 0) {
    // Another key is the author's, and so is one that nothing has read before.
    const isOurs =
      key.replace(/\d+$/, '') === keyFor(old.name, holds).replace(/\d+$/, '') && readsOfKey(before, key).length > 0
    const holders = isOurs ? [...flow.exports].filter(([, { entries }]) => entries.some((it) => it.key === key)) : []
    return holders.map(([holder]) => removeEntry(flow.workflow, holder, key)).find((it) => it.length > 0) ?? []
  }
  if (!block) return []
  const jq = holds === 'result' ? '.' : approvedExport(flow, block, key)
  const entry = flow.exports.get(block)?.entries.find((it) => it.key === key)
  if (!entry || (entry.holds === 'approved' && entry.jq !== jq)) return setEntry(flow.workflow, block, key, jq)
  const replacer = reads
    .flatMap(({ site }) => replacers(stateAt(flow, site), block, key))
    .find((it) => !flow.exports.get(it)!.entries.some((other) => other.key === key))
  return replacer ? setEntry(flow.workflow, replacer, key, `$context.${key}`) : []
}

/** Renames a step, and with it the keys under which its values are read. */
export const renameStep =
  (path: Path, name: string, catalog: Catalog): SectionEdit =>
  (workflow) => {
    const before = dataFlow(workflow, catalog)
    const block = blockAt(workflow, path)
    let flow = after(before, inSequence((now) => rename(now, path, name))(workflow))
    const values = namedValues(before).filter((it) => it.isSaved)
    for (const { key, holds } of values.filter((it) => it.block === block)) {
      const sites = [...new Set(readsOfKey(flow, key).map(({ site }) => site))]
      const isOurs = key.startsWith(keyFor(block!.name, holds)) && namedValues(before).some((it) => !it.isSaved)
      if (!isOurs || !sites.every((site) => site.isWritable)) continue
      const next = freeKey(keyFor(name, holds), usedKeys(flow))
      const pattern = new RegExp(`\\$context\\.${key}\\b`, 'g')
      flow = after(
        flow,
        sites.flatMap((site) =>
          rewrite(
            flow,
            site,
            site.text.replace(pattern, () => `$context.${next}`),
          ),
        ),
      )
      values.unshift({ block: block!, holds, key: next, isSaved: false })
    }
    return whole(workflow.text, writeExports(before, flow, values).workflow.text)
  }

const rewrite = ({ workflow }: DataFlow, { block, keys }: Site, text: string) =>
  put(workflow, block?.path ?? [], keys, text)

/**
 * Applies an edit that adds, moves or deletes steps, so that every other step reads the same values as before. A read
 * by position that would get another value is rewritten to name its step. Throws if that is not possible.
 */
export const keepingValues =
  (edit: SectionEdit, catalog: Catalog, { moved, isMeant }: Rearrangement = {}): SectionEdit =>
  (workflow) => {
    const before = dataFlow(workflow, catalog)
    const flow = writeExports(before, after(before, inSequence(edit)(workflow)))
    const twins = twinsOf(workflow, flow.workflow)
    const numbers = new Map([...flow.steps.keys()].map((block, index) => [block, index]))
    const identify = (block: Block | null | undefined) =>
      block ? (numbers.get(twins.get(block) ?? block) ?? 'deleted') : ''
    const isMoved = (block: Block | null) => !!moved && !!block && same(block.path.slice(0, moved.length), moved)
    const doubts: string[] = []

    const changes = before.sites.flatMap((old) => {
      const block = old.block && twins.get(old.block)
      const site = flow.sites.find((it) => it.block === block && same(it.keys, old.keys))
      if (!site || !isReached(stateAt(before, old))) return []
      const roots = new Map<string, string>()
      for (const use of old.reads) {
        const [was, now] = [originsOf(before, old, use), originsOf(flow, site, use)]
        // Of several origins, another may win after a move that parts one of them from the reader.
        const isContested =
          was.length > 1 &&
          was.some(({ block: it, via }) => it && isMoved(it) !== isMoved(old.block) && (isMoved(it) || via))
        if (!isContested && fingerprint(before, was, identify) === fingerprint(flow, now, identify)) continue
        const only = was.length === 1 && !was[0]!.via ? was[0]! : null
        const source = only?.block && twins.get(only.block)
        const state = stateAt(flow, site)
        const isPositional = positionalOrigins(before, old, use) !== null
        const named =
          isPositional && soleOutput(before, was) && canRebase(site, use) ? nameOf(flow, site, only!, source) : null
        const isSame =
          !source ||
          fingerprint(before, was, identify) === fingerprint(flow, flow.steps.get(source)!.output.value, identify)
        if (named && isSame) roots.set(use.root, named)
        else if (only?.block && !source)
          throw new EditError(
            `${describe(old)} uses a value from ${quote(only.block)}. Change that field before you delete the step.`,
          )
        else if (!isReached(state) && !isPositional) continue
        else if (
          source &&
          only.part !== 'other' &&
          isReached(state) &&
          now.every((it) => it.block !== source) &&
          latestOf(state, source).every((it) => it.block !== source || it.via)
        ) {
          throw new EditError(
            `${describe(old)} uses a value from ${quote(source)}, so that step must run before it. Change the field first.`,
          )
        } else
          doubts.push(
            `${describe(old)} uses a value from ${describeOrigins(was.filter((it) => it.block !== old.block))}. After this change, it could get another value or none.`,
          )
      }
      return roots.size > 0
        ? rewrite(
            flow,
            site,
            rebase(site.text, site.expressions, ({ root }) => roots.get(root)),
          )
        : []
    })
    if (doubts.length > 0 && !isMeant) throw new ChangedMeaning([...new Set(doubts)].join(' '))
    return whole(workflow.text, writeExports(flow, after(flow, changes)).workflow.text)
  }

/** An export must keep its form, and `$task` has more than the input. */
const canRebase = ({ isWritable, keys, reads }: Site, { root }: FieldRead) =>
  isWritable && root !== '$task' && !(keys[0] === 'export' && reads.some((it) => it.isImplicit))

/** Returns the path that reads an origin by name, if its step is sure to have run. */
function nameOf(flow: DataFlow, site: Site, origin: Origin, source?: Block | null): string | null {
  if (!origin.block) return WORKFLOW_INPUT
  const named = namedValues(flow).find(({ block, holds }) => block === source && holds === 'result')
  return named && hasRun(stateAt(flow, site), named.block) ? `$context.${named.key}` : null
}

/** Returns everything that decides which value a read gets. */
function originsOf(flow: DataFlow, site: Site, use: FieldRead): Origin[] {
  const state = stateAt(flow, site)
  const positional = positionalOrigins(flow, site, use)
  if (positional) return positional
  if (use.root === '$context') {
    const [key] = use.keys
    const slots = typeof key === 'string' ? [key] : [...state.latest.keys()].filter((slot) => typeof slot === 'string')
    return [...new Set(slots.flatMap((slot) => latestOf(state, slot)))]
  }
  const loop = site.block && flow.steps.get(site.block)!.loops.findLast((it) => variablesOf(it).includes(use.root))
  return loop ? [{ block: loop, part: 'other', schema: {} }] : []
}

/** Describes origins so that they can be compared across an edit. A list of results includes the origins of its items. */
function fingerprint(
  flow: DataFlow,
  origins: Origin[],
  identify: (block?: Block | null) => unknown,
  outer: Block[] = [],
): string {
  const inOrder = origins.toSorted(
    (a, b) =>
      position(a.block) - position(b.block) || position(a.via) - position(b.via) || a.part.localeCompare(b.part),
  )
  const parts = inOrder.map(({ block, part, via }) => {
    const collected = block && part !== 'other' && !outer.includes(block) ? flow.steps.get(block)!.collected : []
    const items = collected.map((it) => fingerprint(flow, it, identify, [...outer, block!]))
    return `${identify(block)} ${part} ${identify(via)} [${items.join('; ')}]`
  })
  return parts.join()
}

const position = (block?: Block | null) => block?.body.from ?? -1

const quote = ({ name }: Block) => `“${heading(name)}”`

function describe({ block, keys }: Site): string {
  if (!block) return 'The workflow’s output'
  const isValue = keys.length > 1 && (keys[0] === 'with' || keys[0] === 'set')
  return isValue
    ? `The field “${heading(String(keys.findLast((key) => typeof key === 'string')))}” of ${quote(block)}`
    : quote(block)
}

function describeOrigins(origins: Origin[]): string {
  const names = origins.flatMap(({ block, part }) =>
    block ? [quote(block)] : part === 'output' ? ['the workflow’s input'] : [],
  )
  return names.length > 0 ? joinWords([...new Set(names)], 'or') : 'another step'
}

/** Pairs the steps of a workflow with the same steps after one edit. Those that were moved or renamed keep their order. */
function twinsOf(before: Workflow, now: Workflow): Map<Block, Block> {
  const twins = new Map<Block, Block>()
  const pair = (old?: List | null, list?: List | null) => {
    const free = new Set(list?.blocks)
    for (const block of old?.blocks ?? []) {
      const twin = [...free].find(({ name }) => name === block.name)
      if (!twin) continue
      free.delete(twin)
      twins.set(block, twin)
      for (const inner of block.lists)
        pair(
          inner,
          twin.lists.find(({ role }) => role === inner.role),
        )
    }
  }
  pair(before.main, now.main)
  const paired = new Set(twins.values())
  const left = [...every(before.main)].filter((block) => !twins.has(block))
  const arrived = [...every(now.main)].filter((block) => !paired.has(block))
  if (left.length === arrived.length) left.forEach((block, index) => twins.set(block, arrived[index]!))
  return twins
}
