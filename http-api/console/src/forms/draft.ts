/** The definition that a form edits. It starts as a full copy, so fields that the form does not show are saved unchanged. */
export type Draft = Record<string, unknown>

const keysOf = (pointer: string) => pointer.split('/').slice(1)

/** Returns the value at a JSON pointer such as `/checks/0/action`. */
export const valueAt = (draft: Draft, pointer: string): unknown =>
  keysOf(pointer).reduce<unknown>((node, key) => (node as Draft | undefined)?.[key], draft)

/** Returns a copy with another value at a pointer. An undefined value removes the field, and an object that this leaves empty. */
export const withValue = (draft: Draft, pointer: string, value: unknown): Draft =>
  (replace(draft, keysOf(pointer), value) ?? {}) as Draft

function replace(node: unknown, [key, ...rest]: string[], value: unknown): unknown {
  if (key === undefined) return value
  if (Array.isArray(node))
    return node.map((item, index) => (String(index) === key ? (replace(item, rest, value) ?? {}) : item))
  const copy = { ...(node as Draft | undefined) }
  copy[key] = replace(copy[key], rest, value)
  if (copy[key] === undefined) delete copy[key]
  return Object.keys(copy).length > 0 ? copy : undefined
}

const ADDED_BY_GATEWAY = ['name', 'version', 'digest', 'createdAt', 'warnings', 'etag']

/** Returns a stored resource without the fields that the gateway adds. */
export const definitionOf = (resource: object): Draft =>
  Object.fromEntries(Object.entries(resource).filter(([key]) => !ADDED_BY_GATEWAY.includes(key)))

/** Returns whether a validation error belongs to the field at a pointer, or to one of its items. */
export const isAbout = (error: { pointer: string }, pointer: string) =>
  error.pointer === pointer || error.pointer.startsWith(`${pointer}/`)
