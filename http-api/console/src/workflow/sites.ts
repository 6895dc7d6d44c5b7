import { isAlias, isMap, isScalar, isSeq, type Scalar } from 'yaml'
import { aliasTargets } from './aliases'
import type { Keys } from './edit'
import type { Export } from './exports'
import { expressionsIn, type Expression, type FieldRead } from './fieldReads'
import { source } from './scalar'
import { every, value, type Block, type Range, type Workflow } from './tree'

/**
 * The moment of a step at which an expression is evaluated: `received` in `if` and `input.from`, `input` in the step's
 * own fields, `result` in `output.as`, `output` in `export.as`, `round` in `while`, and `error` in a `catch`.
 */
export type Stage = 'received' | 'input' | 'result' | 'output' | 'round' | 'error'

/** A field that reads values. The workflow's own `output` has no step. */
export interface Site {
  block: Block | null
  keys: Keys
  stage: Stage
  text: string
  expressions: Expression[]
  reads: FieldRead[]
  /** Whether the editor can make the field read from somewhere else. */
  isWritable: boolean
}

const STAGES: [RegExp, Stage][] = [
  [/^(if|input)\b/, 'received'],
  [/^output\b/, 'result'],
  [/^(export|metadata\.signalbox\.labels)\b/, 'output'],
  [/^while$/, 'round'],
  [/^catch\b/, 'error'],
]
const BARE =
  /^(if|while|input\.from|output\.as|export\.as|for\.in|switch\..*\.when|catch\.(retry\.)?(when|exceptWhen))$/
const NO_EXPRESSIONS =
  /^(then|call|run\.script\.code|(input|output|export)\.schema|metadata\.(?!signalbox(\.labels|$)).*)$/
const MAX_DEPTH = 50
/** Nested aliases multiply, so a small text could otherwise have millions of fields. */
const MAX_EXPANSIONS = 1_000
const WHOLE_INPUT: FieldRead = { root: '.', keys: [], from: 0, to: 0, end: 0, isImplicit: true }

export const stageOf = (keys: Keys): Stage => STAGES.find(([pattern]) => pattern.test(keys.join('.')))?.[1] ?? 'input'

/** Returns a test for whether an edit of a part of the text would also change an alias of it. */
export function sharing({ text, document }: Workflow): (part: Range) => boolean {
  const targets = text.includes('*') ? [...aliasTargets(document).values()] : []
  return ({ from, to }) => targets.some((node) => node?.range && node.range[0] < to && from < node.range[1])
}

/** Lists the fields of a workflow that read values, in the order of its steps. */
export function sitesOf(workflow: Workflow, exports: Map<Block, Export>): Site[] {
  const { document } = workflow
  const sites: Site[] = []
  const isShared = sharing(workflow)
  let expansions = 0
  const isLoose = document.getIn(['evaluate', 'mode']) === 'loose'

  function visit(block: Block | null, node: unknown, keys: Keys, isOwn: boolean) {
    const at = keys.join('.')
    const isNested = block?.lists.some(({ path }) => path.slice(block.path.length).join('.') === at)
    if (isNested || NO_EXPRESSIONS.test(at) || keys.length > MAX_DEPTH) return
    if (isAlias(node) && ++expansions <= MAX_EXPANSIONS) visit(block, node.resolve(document), keys, false)
    if (isSeq(node)) node.items.forEach((item, index) => visit(block, item, [...keys, index], isOwn))
    if (isMap(node)) for (const pair of node.items) visit(block, pair.value, [...keys, String(pair.key)], isOwn)
    if (!isScalar(node) || typeof node.value !== 'string') return
    const text = source(workflow.text, node as Scalar)
    const isBare = BARE.test(at) || (at === 'with.in' && value(block!.task, 'call') === 'map')
    const all = expressionsIn(text, isBare || (isLoose && /^\s*[.$[{(]/.test(text)))
    const isRead = (read: FieldRead) => !block || !isDerived(exports.get(block), keys, read)
    const expressions = all.map((it) => ({ ...it, reads: it.reads.filter(isRead) }))
    const reads = expressions.flatMap((it) => it.reads)
    // In an event filter, `.` can also be the event.
    const isPlain = !/^(listen|foreach|timeout)\b/.test(at) && !isShared({ from: node.range![0], to: node.range![1] })
    const isWritable = isOwn && isPlain && !block?.anchor
    if (reads.length > 0) sites.push({ block, keys, stage: stageOf(keys), text, expressions, reads, isWritable })
  }

  function readWhole(block: Block | null, ...keys: string[]) {
    sites.push({
      block,
      keys,
      stage: stageOf(keys),
      text: '',
      expressions: [],
      reads: [WHOLE_INPUT],
      isWritable: false,
    })
  }

  for (const block of every(workflow.main)) {
    const get = (...keys: string[]) => value(block.task, ...keys)
    visit(block, block.task, [], true)
    for (const section of ['input', 'output']) if (get(section, 'schema')) readWhole(block, section, 'schema')
    if (/(?<!\$)\{\w+\}/.test(JSON.stringify(get('with', 'endpoint') ?? '')))
      readWhole(block, 'with', 'endpoint', 'uri')
    if (document.hasIn(['use', 'functions', String(get('call'))])) readWhole(block, 'call')
    if (get('run', 'workflow') && get('run', 'workflow', 'input') === undefined) readWhole(block, 'run')
  }
  visit(null, document.getIn(['output', 'as'], true), ['output', 'as'], true)
  if (document.hasIn(['output', 'schema']) && !document.hasIn(['output', 'as'])) readWhole(null, 'output', 'schema')
  return sites
}

/** These parts of an export only keep the context, or repeat the step's arguments, so they read nothing of their own. */
function isDerived(given: Export | undefined, keys: Keys, read: FieldRead): boolean {
  if (!given || keys[0] !== 'export') return false
  const isInside = ({ from, to }: Range) => from <= read.from && read.from < to
  if (given.merges && given.isKnown && isInside(given.terms[0]!)) return true
  return given.entries.some((it) => ['kept', 'approved'].includes(it.holds) && (it.key === keys[2] || isInside(it)))
}
