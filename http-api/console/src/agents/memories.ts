import type { Schemas } from '../api/gateway'

type Memory = Schemas['Memory']

/** Returns the note that corrects a memory. It keeps the subject, the importance and the expiry. */
export function correction({ id, about, importance, expires }: Memory, text: string, now = Date.now()): Schemas['Note'] {
  const keep = expires && `PT${Math.max(1, Math.round((Date.parse(expires) - now) / 1000))}S`
  return { text, about, importance, keep, supersedes: id }
}

/** Returns the IDs that each choice of the delete dialog removes. A hit names only some of its copies. */
export function deletions({ id, duplicates }: Memory): Record<string, number[]> {
  if (!duplicates) return { 'This memory': [id] }
  const ids = [id, ...duplicates.items.map((it) => it.id)]
  const total = duplicates.count + 1
  return { 'Only this copy': [id], [ids.length === total ? `All ${total} copies` : `${ids.length} of the ${total} copies`]: ids }
}
