import type { Schema } from '../workflows/schema'
import type { Finding } from './check'
import { declaredInput, hasRun, isReached, latestOf, positionalOrigins, stateAt, type DataFlow } from './dataFlow'
import type { FieldRead } from './fieldReads'
import {
  addressOf,
  approvedArguments,
  approvedExport,
  mayBeLeftOver,
  namedValues,
  readsOfKey,
  usesContextElsewhere,
  WORKFLOW_INPUT,
} from './namedValues'
import { heading, joinWords } from './names'
import { fieldSchema } from './outputs'
import { replacedIngredient, replacementOf, replacementsAt } from './replacements'
import { childPath } from './sample'
import type { Site } from './sites'
import { describeAddress } from './suggestions'
import { value, type Block } from './tree'

const quote = ({ name }: Block) => `“${heading(name)}”`
const finding = (block: Block, message: string): Finding => ({ message, at: block.nameAt, path: block.path })

function checkReads(
  flow: DataFlow,
  check: (site: Site & { block: Block }, read: FieldRead) => string | null,
): Finding[] {
  const findings = flow.sites.flatMap(({ block, ...site }) =>
    block && isReached(stateAt(flow, { block, ...site }))
      ? site.reads
          .flatMap((read) => check({ block, ...site }, read) ?? [])
          .map((it) => finding(block, `${quote(block)} ${it}`))
      : [],
  )
  return findings.filter(({ message }, index) => findings.findIndex((it) => it.message === message) === index)
}

/** Finds the reads of `$context` that are certainly empty, and the exports that no longer match their arguments. */
export function fieldErrors(flow: DataFlow): Finding[] {
  const empty = checkReads(flow, (site, { root, keys: [key, field], isTolerant }) => {
    if (root !== '$context' || typeof key !== 'string' || isTolerant || usesContextElsewhere(flow)) return null
    const named = namedValues(flow).find((it) => it.key === key)
    if (
      named?.holds === 'approved' &&
      field !== undefined &&
      !approvedArguments(flow, named.block).includes(String(field))
    ) {
      return `uses the argument “${field}” of ${quote(named.block)}, which later steps cannot read. Choose another value.`
    }
    const sets = (block: Block) => flow.exports.get(block)!.entries.some((it) => it.key === key && it.holds !== 'kept')
    const writers = latestOf(stateAt(flow, site), key).flatMap(({ block }) => block ?? [])
    if (writers.some((block) => sets(block) || !flow.exports.get(block)!.isKnown)) return null
    const source = [...flow.exports.keys()].find(sets)
    // An author may rely on a missing key being null, as in `$context.items + [1]`.
    const isWhole = (block: Block) =>
      flow.exports.get(block)!.entries.some((it) => it.key === key && it.holds === 'result')
    if (field === undefined && !(source && isWhole(source))) return null
    if (!source) return `reads $context.${key}, which no step provides. Choose another value.`
    const hasLost = writers[0] && hasRun(stateAt(flow, site), source)
    return `uses a value from ${quote(source)}, ${hasLost ? `which the export of ${quote(writers[0]!)} discards` : 'which does not run before it'}.`
  })
  const stale = namedValues(flow).flatMap(({ block, holds, key, isSaved }): Finding[] => {
    if (holds !== 'approved' || !isSaved || readsOfKey(flow, key).length === 0) return []
    if (flow.exports.get(block)!.entries.some(({ jq }) => jq === approvedExport(flow, block, key))) return []
    return [
      {
        ...finding(
          block,
          `The export of ${quote(block)} does not match its arguments. Select this message to update it.`,
        ),
        isRepairable: true,
      },
    ]
  })
  return [...empty, ...stale]
}

/** Warns about reads of a field that does not exist or has the wrong type, of a step that may not have run, and of a value before its edit. */
export const fieldWarnings = (flow: DataFlow): Finding[] =>
  checkReads(
    flow,
    (site, read) =>
      describeLeftOver(flow, site, read) ??
      describeStale(flow, site, read) ??
      (read.isTolerant ? null : describeMistake(flow, site, read)),
  )

function describeLeftOver(flow: DataFlow, site: Site & { block: Block }, { root, keys }: FieldRead): string | null {
  const named = root === '$context' && namedValues(flow).find(({ key }) => key === keys[0])
  if (!named || !mayBeLeftOver(stateAt(flow, site), named.block, site.block)) return null
  return `uses a value from ${quote(named.block)}, which does not run in every round. It then gets the value of an earlier round.`
}

function describeStale(flow: DataFlow, site: Site, read: FieldRead): string | null {
  const address = addressOf(flow, site, read)
  if (!address) return null
  const all = replacementsAt(flow, stateAt(flow, site))
  const replaced = replacementOf(flow, address, all)
  const found = replaced ?? replacedIngredient(flow, address, all)
  if (!found) return null
  const made = replaced ? '' : `. That can contain ‹${describeAddress(found.source)}›`
  return `uses ‹${describeAddress(address)}›${made}, which the approver of ${quote(found.by.block)} can change. The approved value is ‹${describeAddress(found.by)}›.`
}

interface Source {
  block: Block | null
  schema: Schema
}

function describeMistake(flow: DataFlow, site: Site, read: FieldRead): string | null {
  const named = read.root === '$context' && namedValues(flow).find((it) => it.isSaved && it.key === read.keys[0])
  const state = stateAt(flow, site)
  if (named && !hasRun(state, named.block) && latestOf(state, named.block).some(({ block }) => block)) {
    return `uses a value from ${quote(named.block)}, which does not always run before it. The value can be empty.`
  }
  const origins: Source[] =
    read.root === WORKFLOW_INPUT
      ? [{ block: null, schema: declaredInput(flow.workflow) }]
      : named && named.holds === 'result'
        ? flow.steps.get(named.block)!.output.value
        : read.root === '.' && site.isWritable
          ? positionalOrigins(flow, site, read)!
          : []
  const keys = read.keys.slice(named ? 1 : 0)
  if (origins.length === 0 || keys.length === 0) return null
  const path = read.keys.reduce<string>(childPath, read.root)
  const found = origins.map(({ schema }) => fieldSchema(schema, keys)).filter((schema) => schema !== null)
  if (found.length === 0) return `reads ${path}, ${describeAbsence(origins[0]!, keys)}`
  if (found.every(({ type }) => type === 'string') && needsNumber(flow, site, read)) {
    const remedy = origins.some(({ block }) => block)
      ? 'Choose another value.'
      : 'Change its type to Number in the Inputs tab.'
    return `needs a number for “${heading(String(site.keys.at(-1)))}”, but “${keys.join('.')}” is text. ${remedy}`
  }
  const choices = found.every((schema) => Array.isArray(schema.enum)) ? found.flatMap((schema) => schema.enum!) : null
  if (read.comparedWith === undefined || !choices || choices.includes(read.comparedWith)) return null
  const possible = [...new Set(choices)].map((choice) => JSON.stringify(choice))
  return `compares ${path} with ${JSON.stringify(read.comparedWith)}, but its value is ${joinWords(possible, 'or')}.`
}

/** Whether a read is the whole value of a tool's numeric argument. */
function needsNumber({ catalog }: DataFlow, { block, keys, text }: Site, { from, end }: FieldRead): boolean {
  const tool = catalog.tools.find(({ name }) => name === value(block?.task ?? null, 'with', 'tool'))
  const isWhole = /^\s*\$\{\s*\}\s*$/.test(text.slice(0, from) + text.slice(end))
  if (!tool?.parameters || keys[1] !== 'arguments' || !isWhole) return false
  const type = fieldSchema(tool.parameters as Schema, keys.slice(2))?.type
  return type === 'number' || type === 'integer'
}

function describeAbsence({ block, schema }: Source, keys: FieldRead['keys']): string {
  const subject = block ? `the output of ${quote(block)}` : 'the workflow’s input'
  if (schema.type === 'array') return `but ${subject} is a list. Its first item is .[0].`
  const fields = Object.entries(schema.properties ?? {})
    .filter(([, field]) => !field?.optional)
    .map(([name]) => `.${name}`)
  const offered =
    fields.length > 0 && !fields.includes(`.${keys[0]}`) ? ` It has ${fields.slice(0, 8).join(', ')}.` : ''
  return `but ${subject} has no such field.${offered}`
}
