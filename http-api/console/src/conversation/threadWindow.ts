import type { Schemas } from '../api/gateway'
import type { TranscriptCall } from './fromThread'

/** A thread with consecutive calls of it. `offset` counts the calls before them. */
export type ThreadWindow = Schemas['Thread'] & { offset?: number; items: TranscriptCall[] }

export const endOf = (window: ThreadWindow): number => (window.offset ?? 0) + window.items.length

/**
 * Appends the page that was read at the end of a window. Returns undefined if the window must be read again:
 * a call is logged when it ends but sorted by its start, so a slow call shifts the later ones, and so does a deletion.
 */
export function extend(window: ThreadWindow, page: ThreadWindow): ThreadWindow | undefined {
  const known = new Set(window.items.map(({ id }) => id))
  if (page.calls < window.calls || page.items.some(({ id }) => known.has(id))) return undefined
  return page.items.length === 0 && page.calls === window.calls ? window : { ...page, offset: window.offset, items: [...window.items, ...page.items] }
}
