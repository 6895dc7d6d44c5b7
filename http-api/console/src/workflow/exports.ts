import { isMap, isScalar, type Scalar } from 'yaml'
import { clear, put } from './edit'
import { expressionsIn, inParentheses, rebase, skip, splitAt } from './fieldReads'
import { source } from './scalar'
import { apply, type Changes } from './text'
import { value, type Block, type Range, type Workflow } from './tree'

/**
 * One key that an export sets. It holds the step's result, the step's approved arguments, the value that the key had
 * before, or something else that an author has computed.
 */
export interface Entry extends Range {
  key: string
  jq: string
  holds: 'result' | 'approved' | 'kept' | 'other'
}

/** The effect of a step's `export.as` on `$context`. Ranges refer to `text`. */
export interface Export {
  text: string
  /** The operands of the outermost `+`. There are none if the export is a template or has another form. */
  terms: Range[]
  entries: Entry[]
  /** Whether the export starts with the previous context. */
  merges: boolean
  /** Whether the entries are all the keys that it sets. */
  isKnown: boolean
  isObject: boolean
}

const AS = ['export', 'as']
const PREVIOUS = /^(\$context|\(\s*\$context\s*\/\/\s*\{\s*\}\s*\))$/
const EDITED = '($task.editedArguments // {'
const OPAQUE: Export = { text: '', terms: [], entries: [], merges: false, isKnown: false, isObject: false }

/** Returns null for a step that leaves the context as it is. */
export function exportOf({ text: yaml, document }: Workflow, { task }: Block): Export | null {
  const callee = document.getIn(['use', 'functions', String(value(task, 'call'))])
  if (task?.hasIn(['foreach', 'export']) || JSON.stringify(callee ?? null).includes('"export":')) return OPAQUE
  if (!task?.has('export')) return null
  const node = task.getIn(AS, true)
  if (isScalar(node) && typeof node.value === 'string') return parse(source(yaml, node as Scalar))
  if (!isMap(node)) return node === undefined && isMap(task.get('export', true)) ? null : OPAQUE
  const entries = node.items.map(({ key, value: given }) => {
    const jq = /^\$\{([^]*)\}$/.exec(isScalar(given) ? String(given.value) : '')?.[1]
    return entry(String(key), jq?.trim() ?? '', { from: 0, to: 0 })
  })
  return { ...OPAQUE, entries, isKnown: !node.has('<<'), isObject: true }
}

function parse(text: string): Export {
  const cut = ({ from, to }: Range) => text.slice(from, to)
  const terms = splitAt(text, expressionsIn(text, true)[0] ?? { from: 0, to: 0 }, '+')
  const isOperand = (term: Range) => /^[$.][\w.]*$/.test(cut(term)) || skip(text, term.from) === term.to
  if (terms.length === 0 || !terms.every(isOperand)) return { ...OPAQUE, text }
  const merges = PREVIOUS.test(cut(terms[0]!))
  let [entries, isKnown] = [[] as Entry[], true]
  for (const term of terms.slice(merges ? 1 : 0)) {
    const pairs = text[term.from] === '{' ? splitAt(text, { from: term.from + 1, to: term.to - 1 }, ',') : [term]
    for (const pair of pairs) {
      const [, key, jq] = (pair !== term && /^"?(\w+)"?\s*(?::([^]*))?$/.exec(cut(pair))) || []
      // A part with unknown keys may replace the entries before it.
      if (key === undefined) [entries, isKnown] = [[], false]
      else entries = [...entries.filter((it) => it.key !== key), entry(key, jq?.trim() ?? '', pair)]
    }
  }
  return { text, terms, entries, merges, isKnown, isObject: merges || terms.some(({ from }) => text[from] === '{') }
}

function entry(key: string, jq: string, { from, to }: Range): Entry {
  const isApproved = jq.startsWith(EDITED) && /Approved\d*$/.test(key)
  const holds = jq === '.' ? 'result' : jq === `$context.${key}` ? 'kept' : isApproved ? 'approved' : 'other'
  return { key, jq, holds, from, to }
}

/** Returns whether an export can change a key of the context. */
export function changesKey({ entries, merges, isKnown }: Export, key: string): boolean {
  const found = entries.find((it) => it.key === key)
  return found ? found.holds !== 'kept' : !(merges && isKnown)
}

/** Returns whether an export does nothing but save the step's values for later steps, as the editor writes it. */
export const onlySavesValues = (given: Export | null) =>
  !!given?.merges && given.isKnown && given.entries.every(({ holds }) => holds !== 'other')

/** Sets one key in a step's export. Everything else that the export does stays as it is. */
export function setEntry(workflow: Workflow, block: Block, key: string, jq: string): Changes {
  const given = exportOf(workflow, block)
  const pair = `${key}: ${jq}`
  if (!given) return put(workflow, block.path, AS, `\${ $context + { ${pair} } }`)
  if (isMap(block.task!.getIn(AS, true))) return put(workflow, block.path, [...AS, key], `\${ ${jq} }`)
  const { text, terms, entries } = given
  const write = ({ from, to }: Range, insert: string) =>
    put(workflow, block.path, AS, apply(text, [{ from, to, insert }]))
  const old = entries.find((it) => it.key === key)
  if (old) return write(old, pair)
  const last = terms.at(-1)
  if (!last) {
    const all = expressionsIn(text, true)[0]!
    return write(all, ` ${inParentheses(text.slice(all.from, all.to))} + { ${pair} } `)
  }
  const end = entries.find(({ from }) => from > last.from) ? entries.at(-1)!.to : null
  return end ? write({ from: end, to: end }, `, ${pair}`) : write({ from: last.to, to: last.to }, ` + { ${pair} }`)
}

/** Removes one key from a step's export, and the export itself if it then does nothing. */
export function removeEntry(workflow: Workflow, block: Block, key: string): Changes {
  const { text, terms, entries, merges } = exportOf(workflow, block)!
  const old = entries.find((it) => it.key === key)!
  const index = terms.findIndex(({ from, to }) => from < old.from && old.to < to)
  if (index < 0) return entries.length > 1 ? clear(workflow, block.path, [...AS, key]) : []
  const without = (from: number, to: number) => put(workflow, block.path, AS, text.slice(0, from) + text.slice(to))
  const pairs = splitAt(text, { from: terms[index]!.from + 1, to: terms[index]!.to - 1 }, ',')
  const at = pairs.findIndex(({ from }) => from === old.from)
  if (pairs.length > 1) return at > 0 ? without(pairs[at - 1]!.to, old.to) : without(old.from, pairs[1]!.from)
  if (index === 0) return []
  return merges && terms.length === 2
    ? clear(workflow, block.path, AS)
    : without(terms[index - 1]!.to, terms[index]!.to)
}

/** Returns the jq for some arguments as a call has sent them: the approver's if they were edited, or else its own. */
export function approvedJq(block: Block, names: string[]): string {
  const given = (value(block.task, 'with', 'arguments') ?? {}) as Record<string, unknown>
  const pairs = names.toSorted().map((name) => `${jqKey(name)}: ${templateJq(given[name] ?? null)}`)
  return `${EDITED} ${pairs.join(', ')} })`
}

const jqKey = (name: string) => (/^[A-Za-z_]\w*$/.test(name) ? name : JSON.stringify(name))

/** Translates a template of a step's arguments into an expression of its export, where the input is `$input`. */
function templateJq(template: unknown): string {
  if (Array.isArray(template)) return `[${template.map(templateJq).join(', ')}]`
  if (typeof template === 'object' && template !== null) {
    const pairs = Object.entries(template).map(([key, inner]) => `${jqKey(key)}: ${templateJq(inner)}`)
    return `{ ${pairs.join(', ')} }`
  }
  if (typeof template !== 'string') return JSON.stringify(template)
  const text = rebase(template, expressionsIn(template), ({ root }) => (root === '.' ? '$input' : undefined))
  const expressions = expressionsIn(text)
  const parts = expressions.map(({ from, to }) => inParentheses(text.slice(from, to)))
  const between = [...expressions, null].map((next, i) =>
    text.slice((expressions[i - 1]?.to ?? -1) + 1, next ? next.from - 2 : undefined),
  )
  if (parts.length === 1 && between.join('').trim() === '') return parts[0]!.replace(/^\((\$[\w.]+)\)$/, '$1')
  return `"${between.map((literal, i) => JSON.stringify(literal).slice(1, -1) + (parts[i] ? `\\${parts[i]}` : '')).join('')}"`
}
