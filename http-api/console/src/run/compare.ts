import type { Step } from './history'

export interface Difference { at: string; one: unknown; other: unknown }
export interface Pair { task: string; one?: Step; other?: Step }

const isTree = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null

/** The places where two values differ, in their order; whoever asks takes as many as there is room for. */
export function* differences(one: unknown, other: unknown, at = ''): Generator<Difference> {
  if (isTree(one) && isTree(other) && Array.isArray(one) === Array.isArray(other)) {
    for (const key of new Set([...Object.keys(one), ...Object.keys(other)])) yield* differences(one[key], other[key], Array.isArray(one) ? `${at}[${key}]` : `${at}.${key}`)
  } else if (one !== other) yield { at, one, other }
}

/** A step by its names alone: another version may have it at another number. */
export const named = (task: string) => task.replace(/\/(do|try|branches)\/\d+\//g, '/$1/')

/** The steps of two runs side by side; one that only the second took stands after the step that it followed there. */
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
