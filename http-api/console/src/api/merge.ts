import { ExactNumber } from './exactJson'

/** One field that somebody else has changed. For a list, the values are only the items that were removed and added. */
export interface FieldChange {
  path: string[]
  before: unknown
  after: unknown
  isList: boolean
  /** The user has changed the same value, so a save cannot keep both changes. */
  isReplaced: boolean
}

type Fields = Record<string, unknown>

const isObject = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof ExactNumber)
const keysOf = (...objects: Fields[]) => [...new Set(objects.flatMap(Object.keys))]
const isEmpty = (value: unknown) => value === undefined || value === '' || (Array.isArray(value) && value.length === 0)

/** A form sends an empty value for a field that the gateway leaves out, so these are the same. */
function isSame(a: unknown, b: unknown): boolean {
  if (isEmpty(a) || isEmpty(b)) return isEmpty(a) && isEmpty(b)
  if (Array.isArray(a) && Array.isArray(b)) return a.length === b.length && a.every((item, i) => isSame(item, b[i]))
  if (isObject(a) && isObject(b)) return keysOf(a, b).every((key) => isSame(a[key], b[key]))
  return a instanceof ExactNumber && b instanceof ExactNumber ? a.digits === b.digits : a === b
}

const without = (items: unknown[], others: unknown[]) =>
  items.filter((item) => !others.some((other) => isSame(item, other)))

/** Applies the changes from `base` to `theirs` to `mine`, and lists them. Where both have changed one value, `mine` wins. */
export function mergeChanges(
  base: unknown,
  mine: unknown,
  theirs: unknown,
  path: string[] = [],
): { merged: unknown; changes: FieldChange[] } {
  if (isSame(base, theirs)) return { merged: mine, changes: [] }
  const [before, own] = [base ?? {}, mine ?? (base === undefined ? {} : undefined)]
  if (isObject(before) && isObject(own) && isObject(theirs)) {
    const parts = keysOf(own, theirs, before).map((key) => ({
      key,
      ...mergeChanges(before[key], own[key], theirs[key], [...path, key]),
    }))
    const kept = parts.filter(({ merged }) => merged !== undefined)
    return {
      merged: Object.fromEntries(kept.map(({ key, merged }) => [key, merged])),
      changes: parts.flatMap(({ changes }) => changes),
    }
  }
  const lists = [base ?? [], mine ?? [], theirs ?? []]
  const isReplaced = !isSame(base, mine) && !isSame(mine, theirs)
  const merged = isReplaced ? mine : theirs
  if (lists.every(Array.isArray)) {
    const [old, ownItems, theirItems] = lists as [unknown[], unknown[], unknown[]]
    const [removed, added] = [without(old, theirItems), without(theirItems, old)]
    // An item that neither list has any more was edited or removed by both. A new order is a change of the whole list.
    if (removed.length + added.length > 0) {
      const combines = isReplaced && without(removed, ownItems).length === 0
      return {
        merged: combines ? [...without(ownItems, removed), ...without(added, ownItems)] : merged,
        changes: [{ path, before: removed, after: added, isList: true, isReplaced: isReplaced && !combines }],
      }
    }
  }
  return { merged, changes: [{ path, before: base, after: theirs, isList: false, isReplaced }] }
}
