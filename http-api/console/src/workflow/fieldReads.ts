/** A field that an expression reads, either from `.` or from `$workflow.input`. */
export interface FieldRead {
  root: '.' | '$workflow.input'
  keys: string[]
  /** The constant that the field is compared with by `==` or `!=`. */
  comparedWith?: string | boolean
}

const PATH = /(\$workflow\.input)?((?:\.[A-Za-z_]\w*)+)/y
const WORD = /\$?[A-Za-z_]\w*(?:\.[A-Za-z_]\w*)*|\d[\w.]*/y
const COMPARISON = /^\s*[=!]=\s*("[^"\\]*"|true|false)/
/** A fallback, a test for absence or an assignment shows that the author does not expect the field to exist. */
const TOLERANT = /^\s*(\?|\/\/|[=!]=\s*null|=(?!=))/
const OPERATORS = new Set(['and', 'or', 'if', 'then', 'elif', 'else'])
/** These constructs give `.` another value in ways that the scanner does not follow. */
const REBINDING = new Set(['reduce', 'foreach', 'def', 'catch'])

/**
 * Lists the fields that a jq expression certainly reads from its input.
 * It leaves out every path whose `.` may be another value, such as those after a pipe or in a function's arguments.
 */
export function expressionReads(expression: string): FieldRead[] {
  const reads: FieldRead[] = []
  scan(expression, 0, true, reads)
  return reads
}

/** Lists the fields that the `${ }` parts of a text read. */
export function templateReads(text: string): FieldRead[] {
  const reads: FieldRead[] = []
  const start = /\$\{(?=[\s.$"([])/g
  while (start.exec(text)) start.lastIndex = scan(text, start.lastIndex, true, reads)
  return reads
}

const MAX_DEPTH = 50

/** Scans up to the closing bracket of the current level and returns the position after it. */
function scan(text: string, from: number, startsAtInput: boolean, reads: FieldRead[], depth = 0): number {
  if (depth > MAX_DEPTH) return text.length
  let atInput = startsAtInput
  let afterName = false
  let at = from
  while (at < text.length) {
    const char = text[at]!
    const path = match(PATH, text, at)
    const word = path ? null : match(WORD, text, at)
    if (path) {
      const continuesValue = /[\])"?.]/.test(text[at - 1] ?? '')
      at += path[0].length
      if (path[1] || (atInput && !continuesValue)) record(path, text.slice(at), reads)
    } else if (word) {
      at += word[0].length
      if (REBINDING.has(word[0])) atInput = false
    } else if (char === '"') {
      at = scanString(text, at + 1, atInput, reads, depth)
    } else if ('([{'.includes(char)) {
      at = scan(text, at + 1, atInput && !(char === '(' && afterName), reads, depth + 1)
    } else if (')]}'.includes(char)) {
      return at + 1
    } else {
      if (char === '|' || char === '#') atInput = false
      at++
    }
    if (!/\s/.test(char)) afterName = !!word && !OPERATORS.has(word[0])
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

function match(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at
  return pattern.exec(text)
}

function record([, variable, path]: RegExpExecArray, rest: string, reads: FieldRead[]) {
  if (TOLERANT.test(rest)) return
  const constant = COMPARISON.exec(rest)?.[1]
  const comparedWith = constant?.startsWith('"') ? constant.slice(1, -1) : constant === 'true'
  reads.push({ root: variable ? '$workflow.input' : '.', keys: path!.slice(1).split('.'), ...(constant && { comparedWith }) })
}
