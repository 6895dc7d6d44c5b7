import type { Range } from './tree'

/** A use of the input or of a variable in a jq expression. The range covers the root alone. */
export interface FieldRead extends Range {
  /** `.`, or a variable such as `$context`. */
  root: string
  keys: (string | number)[]
  /** The position after the last key. */
  end: number
  /** Whether a function or an assignment uses the input without naming a path. */
  isImplicit?: boolean
  /** Whether a fallback or a test for absence shows that the author does not expect the field to exist. */
  isTolerant?: boolean
  /** The constant that the field is compared with by `==` or `!=`. */
  comparedWith?: string | boolean
}

/** A jq expression within a text, without its `${ }`. All positions refer to that text. */
export interface Expression extends Range {
  reads: FieldRead[]
}

const ROOT = /\$workflow\.input\b|\$task\.(?:input|output)\b|\$\w+/y
const KEY = /\.([A-Za-z_]\w*)|\.?\[(\d+|"[^"\\]*")\]/y
const WORD = /@?[A-Za-z_]\w*/y
const NUMBER = /\.?\d[\w.]*/y
const OPERATOR = /[=!<>|]=|./sy
const COMPARISON = /^\s*[=!]=\s*("[^"\\]*"|true|false)/
const TOLERANT = /^\s*(\?|\/\/|[=!]=\s*null|=(?!=))/
const CONSTANTS = new Set(['true', 'false', 'null', 'now', 'empty', 'infinite', 'nan'])
/** These constructs give `.` another value in ways that the scanner does not follow. */
const REBINDING = new Set(['reduce', 'foreach', 'def', 'catch'])
const MAX_DEPTH = 50

/** Finds the expressions of a text. With `isBare`, a text without `${ }` is an expression too. */
export function expressionsIn(text: string, isBare = false): Expression[] {
  if (isBare && !text.trim().startsWith('${')) {
    const reads: FieldRead[] = []
    scan(text, 0, true, reads)
    return [{ from: 0, to: text.length, reads }]
  }
  const found: Expression[] = []
  const start = /\$\{(?=[\s.$"([])|^\s*\$\{(?=[^]*\}\s*$)/g
  while (start.exec(text)) {
    const [from, reads] = [start.lastIndex, [] as FieldRead[]]
    start.lastIndex = scan(text, from, true, reads)
    found.push({ from, to: start.lastIndex - 1, reads })
  }
  return found
}

/** Returns the read of a text that consists of one path and nothing else, such as `${ .order.total }`. */
export function soleRead(text: string): FieldRead | null {
  const read = expressionsIn(text)[0]?.reads[0]
  const isAlone = read && /^\s*\$\{\s*\}\s*$/.test(text.slice(0, read.from) + text.slice(read.end))
  return isAlone ? read : null
}

/** Rewrites a text so that the reads for which `rootOf` returns a path start at that path. */
export function rebase(text: string, expressions: Expression[], rootOf: (read: FieldRead) => string | undefined) {
  let result = text
  for (const { from, to, reads } of expressions.toReversed()) {
    const implicit = reads.find((read) => read.isImplicit && rootOf(read))
    let inner = result.slice(from, to)
    for (const read of reads.toReversed()) {
      const root = implicit && read.root === '.' ? undefined : rootOf(read)
      if (root) inner = inner.slice(0, read.from - from) + root + inner.slice(read.to - from)
    }
    if (implicit) inner = ` ${rootOf(implicit)} | ${inParentheses(inner)} `
    result = result.slice(0, from) + inner + result.slice(to)
  }
  return result
}

/** A comment would swallow a closing parenthesis on its line. */
export const inParentheses = (jq: string) => `(${jq.trim()}${jq.includes('#') ? '\n' : ''})`

/** Splits a part of an expression at a character, wherever that is outside strings and brackets. */
export function splitAt(text: string, { from, to }: Range, separator: string): Range[] {
  const parts: Range[] = []
  let start = from
  for (let at = from; at <= to; at = skip(text, at)) {
    if (at < to && text[at] !== separator) continue
    const part = text.slice(start, at)
    if (part.trim()) parts.push({ from: at - part.trimStart().length, to: start + part.trimEnd().length })
    start = at + 1
  }
  return parts
}

/** Returns the position after a character, or after the string or the brackets that it opens. */
export function skip(text: string, at: number): number {
  if (text[at] === '"') return scanString(text, at + 1, false, [], 0)
  return '([{'.includes(text[at] ?? ' ') ? scan(text, at + 1, false, []) : at + 1
}

/** Scans up to the closing bracket of the current level and returns the position after it. */
function scan(text: string, from: number, startsAtInput: boolean, reads: FieldRead[], depth = 0, isObject = false) {
  // Whether `.` is the input at the start of this level and of each open `if`.
  const levels = [startsAtInput]
  let atInput = startsAtInput
  let previous: 'value' | 'function' | 'operator' | 'entry' = isObject ? 'entry' : 'operator'
  let isBinding = false
  let at = from
  const readImplicitly = () =>
    atInput && reads.push({ root: '.', keys: [], from: at, to: at, end: at, isImplicit: true })
  const isShorthand = () => previous === 'entry' && !/^\s*:/.test(text.slice(at))
  if (depth > MAX_DEPTH) {
    readImplicitly()
    return text.length
  }
  while (at < text.length) {
    const char = text[at]!
    const word = match(WORD, text, at)?.[0]
    const number = match(NUMBER, text, at)?.[0]
    if (/\s/.test(char)) at++
    else if (char === '#') at += text.slice(at).search(/\n|\}\s*$|$/)
    else if (')]}'.includes(char)) return at + 1
    else if (word && previous === 'entry') {
      at += word.length
      if (isShorthand()) readImplicitly()
      previous = 'value'
    } else if (word) {
      at += word.length
      previous = 'operator'
      if (word === 'as') isBinding = true
      else if (word === 'if') levels.push(atInput)
      else if (['then', 'elif', 'else'].includes(word)) atInput = levels.at(-1)!
      else if (word === 'end' && levels.length > 1) [atInput, previous] = [levels.pop()!, 'value']
      else if (CONSTANTS.has(word)) previous = 'value'
      else if (word !== 'and' && word !== 'or') {
        readImplicitly()
        if (REBINDING.has(word)) atInput = false
        previous = 'function'
      }
    } else if (number || char === '"' || char === '.' || char === '$' || '([{'.includes(char)) {
      if (number) at += number.length
      else if (char === '"') {
        at = scanString(text, at + 1, atInput, reads, depth)
        if (isShorthand()) readImplicitly()
      } else if (char === '.' || char === '$') {
        const read = readPath(text, at)
        if (char === '$' || (atInput && previous !== 'value')) reads.push(read)
        at = read.end
      } else at = scan(text, at + 1, atInput && previous !== 'function', reads, depth + 1, char === '{')
      previous = 'value'
    } else {
      const operator = match(OPERATOR, text, at)![0]
      at += operator.length
      if (operator === '=' || operator === '|=') readImplicitly()
      if (operator === '|' && isBinding) isBinding = false
      else if (operator === '|' || operator === '|=') atInput = false
      if (operator !== '?') previous = 'operator'
      if (operator === ',' && isObject && levels.length === 1) [atInput, previous] = [startsAtInput, 'entry']
    }
  }
  return at
}

function scanString(text: string, from: number, atInput: boolean, reads: FieldRead[], depth: number): number {
  let at = from
  while (at < text.length && text[at] !== '"') {
    if (text.startsWith('\\(', at)) at = scan(text, at + 2, atInput, reads, depth + 1)
    else at += text[at] === '\\' ? 2 : 1
  }
  return at + 1
}

function readPath(text: string, from: number): FieldRead {
  if (text.startsWith('..', from)) return { root: '.', keys: [], from, to: from, end: from + 2, isImplicit: true }
  const variable = match(ROOT, text, from)?.[0]
  // The dot of `.name` and of `."name"` belongs to the key, and that of `.` and `.[0]` is the root.
  const to = from + (variable?.length ?? (/^\.[A-Za-z_"]/.test(text.slice(from, from + 2)) ? 0 : 1))
  const keys: FieldRead['keys'] = []
  let end = to
  for (let key; (key = match(KEY, text, end)); end += key[0].length) {
    keys.push(key[1] ?? (key[2]!.startsWith('"') ? key[2]!.slice(1, -1) : Number(key[2])))
  }
  end = Math.max(end, from + 1)
  const rest = text.slice(end, end + 200)
  const constant = COMPARISON.exec(rest)?.[1]
  const comparedWith = constant?.startsWith('"') ? constant.slice(1, -1) : constant === 'true'
  return {
    root: variable ?? '.',
    keys,
    from,
    to,
    end,
    isTolerant: TOLERANT.test(rest),
    ...(constant && { comparedWith }),
  }
}

function match(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at
  return pattern.exec(text)
}
