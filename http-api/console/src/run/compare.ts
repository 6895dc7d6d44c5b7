import type { Step } from './history'

export interface Difference { at: string; one: unknown; other: unknown }
export interface Pair { task: string; one?: Step; other?: Step }

const isTree = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null

/** Yields the paths at which two values differ. It is lazy, so callers can stop early. */
export function* differences(one: unknown, other: unknown, at = ''): Generator<Difference> {
  if (isTree(one) && isTree(other) && Array.isArray(one) === Array.isArray(other)) {
    for (const key of new Set([...Object.keys(one), ...Object.keys(other)])) yield* differences(one[key], other[key], Array.isArray(one) ? `${at}[${key}]` : `${at}.${key}`)
  } else if (one !== other) yield { at, one, other }
}

const CONTEXT_LENGTH = 40
const EXCERPT_LENGTH = 240

/** Returns the part of each text that begins shortly before their first difference. */
export function excerpts(one: string, other: string): [string, string] {
  let same = 0
  while (same < one.length && one[same] === other[same]) same++
  const start = same <= CONTEXT_LENGTH ? 0 : Math.max(one.lastIndexOf(' ', same - CONTEXT_LENGTH) + 1, same - 2 * CONTEXT_LENGTH)
  const cut = (text: string) => `${start > 0 ? '…' : ''}${text.slice(start, start + EXCERPT_LENGTH)}${text.length > start + EXCERPT_LENGTH ? '…' : ''}`
  return [cut(one), cut(other)]
}

/** Removes the indexes from a step pointer, because another version may have the step at a different index. */
export const named = (task: string) => task.replace(/\/(do|try|branches)\/\d+\//g, '/$1/')

/** Pairs the steps of two runs. A step that only the second run executed is placed after its predecessor in that run. */
export function paired(one: Map<string, Step>, other: Map<string, Step>): Pair[] {
  const pairs: Pair[] = [...one].map(([task, step]) => ({ task: named(task), one: step }))
  let place = 0
  for (const [pointer, step] of other) {
    const task = named(pointer)
    const found = pairs.findIndex((pair) => pair.task === task && !pair.other)
    if (found < 0) pairs.splice(place++, 0, { task, other: step })
    else { pairs[found]!.other = step; place = found + 1 }
  }
  return pairs
}
