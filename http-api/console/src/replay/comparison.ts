import { ExactNumber } from '../api/exactJson'
import type { Schemas } from '../api/gateway'
import { countOf } from '../ui/quantities'
import type { State } from '../ui/StatusBadge'
import { diff } from '../workflow/diff'
import { joinWords } from '../workflow/names'

export type Comparison = Schemas['Comparison']
export type Row = Comparison['steps'][number]
export type Change = Schemas['CallChange']
export type Text = Comparison['texts'][number]
export type Verdict = Comparison['verdict']

export const TEXT_BADGES: Record<Verdict, { state: State; word: string }> = {
  same: { state: 'done', word: 'Same meaning' }, different: { state: 'failed', word: 'Different' }, undecided: { state: 'asks', word: 'Undecided' },
}

/** States the verdict as a title and as a badge. */
export function describeVerdict({ verdict, same }: Comparison): { title: string; state: State; word: string } {
  if (verdict === 'undecided') return { title: 'The replay is undecided', ...TEXT_BADGES.undecided }
  if (verdict === 'same') return { title: 'The replay has the same effects', state: 'done', word: 'Same effects' }
  return same ? { title: 'The replay differs from the recording', ...TEXT_BADGES.different } : { title: 'The replay has different effects', state: 'failed', word: 'Different effects' }
}

export function describePlace({ tool, path }: Text): string {
  const owner = { 'final:answer': 'The final answer', 'effects:order': 'The order of the effects' }[tool] ?? tool
  return path ? `${owner}: ${path.slice(1)}` : owner
}

/** Returns the verdict on a step's texts, unless it has none or something else in it has changed too. */
export function verdictOfStep({ steps, texts }: Pick<Comparison, 'steps' | 'texts'>, step: number): Verdict | undefined {
  const own = texts.filter((text) => text.step === step)
  const isText = ({ kind, path }: Change) => (kind === 'value' || kind === 'wording') && own.some((text) => `${text.path}/`.startsWith(`${path}/`) || path.startsWith(`${text.path}/`))
  if (!(steps[step]?.changes ?? []).every(isText)) return undefined
  return (['different', 'undecided', 'same'] as const).find((verdict) => own.some((text) => text.verdict === verdict))
}

/** Counts the effects in a sentence. A call that differs only in its texts counts as compared. */
export function describeEffects(comparison: Comparison): string {
  const { effects: { added, missing }, steps } = comparison
  const changed = comparison.effects.changed.filter(({ step }) => !verdictOfStep(comparison, step))
  const kinds = Object.entries({ changed, added, missing }).filter(([, calls]) => calls.length > 0)
  const total = steps.filter(({ effect }) => effect).length
  if (kinds.length > 0) return `${joinWords(kinds.map(([kind, calls]) => countOf(calls.length, `${kind} effect`)))}.`
  return `${total === 0 ? 'Neither side has an effect' : `${countOf(total, 'effect')} compared`}. ${comparison.reason}`
}

const STATUS_LABELS: Record<Row['status'], string> = { same: 'Same', reworded: 'Reworded', changed: 'Changed', added: 'Added', missing: 'Missing' }

/** Only a differing effect fails a replay, so nothing else is red. */
export function badgeOf({ kind, status, effect }: Pick<Row, 'kind' | 'status' | 'effect'>): { state: State; word: string } {
  if (kind === 'model' && status === 'changed') return { state: 'skipped', word: 'Another reply' }
  const isHarmless = kind === 'model' || status === 'same' || status === 'reworded'
  return { state: isHarmless ? 'skipped' : effect ? 'failed' : 'caution', word: STATUS_LABELS[status] }
}

/** Explains a change that concerns the whole call and not one of its arguments. */
export function describeCallChange({ kind, recorded, replayed }: Change): string | undefined {
  if (kind === 'approval') return replayed === undefined ? 'The recorded call needed an approval, and this one does not.' : 'The call now needs an approval.'
  if (kind === 'policy') return replayed === undefined ? `The rule ${recorded} no longer denies the call.` : `The rule ${replayed} now denies the call.`
  return kind === 'order' ? `The call now comes before ${recorded}, on which it depends.` : undefined
}

const MAX_DEPTH = 6

/** Lists the innermost values of arguments by JSON pointer. */
function leaves(value: unknown, pointer = '', depth = 0): [string, unknown][] {
  const isNested = typeof value === 'object' && value !== null && !(value instanceof ExactNumber) && depth < MAX_DEPTH
  const members = isNested ? Object.entries(value) : []
  if (members.length === 0) return value === undefined || (isNested && depth === 0) ? [] : [[pointer, value]]
  return members.flatMap(([key, inner]) => leaves(inner, `${pointer}/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`, depth + 1))
}

export interface Field { pointer: string; name: string; recorded?: unknown; replayed?: unknown; change?: 'value' | 'wording' }

/** Pairs the arguments of two calls, so that both sides list the same fields in the same order. */
export function pairFields(recorded: unknown, replayed: unknown, changes: Change[] = []): Field[] {
  const [before, after] = [new Map(leaves(recorded)), new Map(leaves(replayed))]
  const kinds = new Map(changes.flatMap(({ kind, path }) => (kind === 'value' || kind === 'wording' ? [[path, kind] as const] : [])))
  return [...new Set([...before.keys(), ...after.keys()])].map((pointer) => {
    const parts = pointer.split('/')
    const field = { pointer, name: parts.slice(1).join('.').replaceAll('~1', '/').replaceAll('~0', '~') || 'input', recorded: before.get(pointer), replayed: after.get(pointer) }
    if (JSON.stringify(field.recorded) === JSON.stringify(field.replayed)) return field
    // The gateway may report a change for a whole list, or for a value below the deepest one that is listed here.
    const above = parts.map((_, i) => kinds.get(parts.slice(0, i + 1).join('/'))).findLast(Boolean)
    const below = parts.length > MAX_DEPTH ? [...kinds].find(([path]) => path.startsWith(`${pointer}/`))?.[1] : undefined
    return { ...field, change: above ?? below }
  })
}

/** The diff takes quadratic time, so a longer passage is marked as a whole. */
const MAX_COMPARED_WORDS = 400

/** Splits a text into the passages that the other text has too, and those that it lacks. */
export function markWords(text: string, other: string): { text: string; differs: boolean }[] {
  const [own, others] = [text, other].map((it) => Array.from(it.match(/^\s+|\S+\s*/g) ?? [])) as [string[], string[]]
  const isSame = (one?: string, another?: string) => one !== undefined && one.trim() === another?.trim()
  let start = 0
  while (isSame(own[start], others[start])) start++
  let end = 0
  while (start + end < Math.min(own.length, others.length) && isSame(own.at(-1 - end), others.at(-1 - end))) end++
  const [middle, otherMiddle] = [own, others].map((words) => words.slice(start, words.length - end).map((word) => word.trim())) as [string[], string[]]
  const lines = Math.max(middle.length, otherMiddle.length) > MAX_COMPARED_WORDS ? [] : diff(otherMiddle.join('\n'), middle.join('\n'))
  const shared = new Set(lines.filter(({ sign }) => sign === ' ').map(({ now }) => start + now! - 1))
  const passages: { text: string; differs: boolean }[] = []
  own.forEach((word, i) => {
    const differs = i >= start && i < own.length - end && !shared.has(i)
    if (passages.at(-1)?.differs === differs) passages.at(-1)!.text += word
    else passages.push({ text: word, differs })
  })
  return passages
}

/** Says how an amount relates to the recorded one, such as "35% less". */
export function describeDelta(recorded: number, now: number): string {
  if (recorded === now) return 'The same'
  if (recorded === 0) return 'More'
  if (now >= 3 * recorded) return `${(now / recorded).toLocaleString('en', { maximumFractionDigits: 1 })} times as much`
  const percent = Math.min(Math.round((Math.abs(now - recorded) / recorded) * 100), now > 0 && now < recorded ? 99 : Infinity)
  return percent === 0 ? 'About the same' : `${percent}% ${now < recorded ? 'less' : 'more'}`
}
