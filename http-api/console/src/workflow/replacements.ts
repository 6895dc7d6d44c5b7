import { hasRun, latestOf, type DataFlow, type State } from './dataFlow'
import { soleRead, type FieldRead } from './fieldReads'
import { addressOf, editableArguments, type Address } from './namedValues'
import type { Site } from './sites'
import { same, value, type Block } from './tree'

/** A value that an approver can change, and the value that later steps should read in its place. */
export interface Replacement {
  /** The value before any step has copied it. */
  source: Address
  by: Address & { block: Block }
  /** Whether the approval is on every path to the point, and its field is the value itself. */
  isCertain: boolean
}

/** A value that another one is made from. */
interface Ingredient {
  address: Address
  isCopy: boolean
}

/** These calls can repeat in their reply whatever they were told. */
const WRITERS = ['agent', 'model', 'crew']
/** Steps in a loop can copy from each other without end. */
const MAX_FOLLOWED = 200

/** Lists the values that an approver may have changed before a point is reached. */
export function replacementsAt(flow: DataFlow, state: State): Replacement[] {
  return flow.sites.flatMap((site) => {
    const { block, keys, text, reads } = site
    const isFormula = reads.length === 1 && /^\s*\$\{[^"]*\}\s*$/.test(text)
    const read = keys[0] === 'with' && (soleRead(text) ?? (isFormula && reads[0]))
    if (!block || !read || !latestOf(state, block).some((it) => it.block && !it.via)) return []
    const by = editableAs(flow, block, keys)
    const source = by && addressOf(flow, site, read)
    const isCertain = hasRun(state, block) && !!soleRead(text)
    return source ? [{ source: originalOf(flow, source), by: { ...by, block }, isCertain }] : []
  })
}

/** Returns where later steps find a field of a step that its approver can edit. */
function editableAs(flow: DataFlow, block: Block, [, section, ...keys]: Site['keys']): Omit<Address, 'block'> | null {
  const get = (...field: string[]) => value(block.task, 'with', ...field)
  const name = String(keys[0])
  if (section === 'arguments' && value(block.task, 'call') === 'tool' && keys.length > 0) {
    return editableArguments(flow, block).includes(name) ? { holds: 'approved', keys } : null
  }
  if (section !== 'data' || value(block.task, 'call') !== 'approval') return null
  const isFixed =
    get('schema') !== undefined && (!get('schema', 'properties', name) || get('schema', 'properties', name, 'readOnly'))
  return isFixed ? null : { holds: 'result', keys: ['data', ...keys] }
}

/** Returns the replacement of a value, or of the value that it is a copy of. */
export function replacementOf(flow: DataFlow, address: Address, all: Replacement[]): Replacement | undefined {
  const original = all.length > 0 ? originalOf(flow, address) : address
  return all.find(({ source }) => isWithin(original, source))
}

/** Returns the replacement of any value that has gone into this one. */
export function replacedIngredient(flow: DataFlow, address: Address, all: Replacement[]): Replacement | undefined {
  const queue = all.length > 0 ? [address] : []
  for (const next of queue) {
    const found = all.find(({ source }) => isWithin(next, source) || isWithin(source, next))
    if (found) return found
    if (queue.length < MAX_FOLLOWED) queue.push(...ingredientsOf(flow, next).map((it) => it.address))
  }
  return undefined
}

function originalOf(flow: DataFlow, address: Address): Address {
  let original = address
  for (let i = 0; i < MAX_FOLLOWED; i++) {
    const [first] = ingredientsOf(flow, original)
    if (!first?.isCopy) break
    original = first.address
  }
  return original
}

function ingredientsOf(flow: DataFlow, { block, holds, keys }: Address): Ingredient[] {
  if (!block) return []
  const under = (...field: string[]) => flow.sites.filter((it) => it.block === block && startsWith(it.keys, field))
  const used = (site: Site, reads = site.reads, rest?: FieldRead['keys']): Ingredient[] =>
    reads
      .flatMap((read) => addressOf(flow, site, read) ?? [])
      .map((it) => ({ address: { ...it, keys: [...it.keys, ...(rest ?? [])] }, isCopy: !!rest }))
  const fromTemplate = (...field: string[]) =>
    under(...field).flatMap((site) => {
      const at = site.keys.slice(field.length)
      if (startsWith(keys, at)) return used(site, site.reads, soleRead(site.text) ? keys.slice(at.length) : undefined)
      return startsWith(at, keys) ? used(site) : []
    })

  if (holds === 'approved')
    return editableArguments(flow, block).includes(String(keys[0])) ? [] : fromTemplate('with', 'arguments')
  if (holds === 'saved') {
    const { text, entries } = flow.exports.get(block)!
    const entry = entries.find(({ key }) => key === keys[0])
    if (!text || !entry) return fromTemplate('export', 'as')
    const rest = soleRead(`\${ ${entry.jq} }`) ? keys.slice(1) : undefined
    const isInside = ({ from }: FieldRead) => entry.from <= from && from < entry.to
    return under('export', 'as').flatMap((site) => used(site, site.reads.filter(isInside), rest))
  }
  if (holds !== 'result') return []
  const isWriter = WRITERS.includes(String(value(block.task, 'call')))
  if (!isWriter && !block.task?.hasIn(['output', 'as'])) return fromTemplate('set')
  return [...under(isWriter ? 'with' : 'set'), ...under('output', 'as')].flatMap((site) => used(site))
}

const startsWith = (keys: Site['keys'], start: Site['keys']) => same(keys.slice(0, start.length), start)

/** Returns whether a field is another one or a part of it. */
const isWithin = (inner: Address, outer: Address) =>
  inner.block === outer.block && inner.holds === outer.holds && startsWith(inner.keys, outer.keys)
