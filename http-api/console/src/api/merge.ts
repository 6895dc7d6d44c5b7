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
  const isReplaced = !isSame(base, mine) && !isSame(mine, theirs)
  const lists = [base ?? [], mine ?? [], theirs ?? []]
  // The arguments of a command mean something only as a whole.
  if (lists.every(Array.isArray) && path.at(-1) !== 'args') {
    const { merged, changes } = mergeLists(...(lists as [unknown[], unknown[], unknown[]]), path)
    return isReplaced ? { merged, changes } : { merged: theirs, changes }
  }
  return {
    merged: isReplaced ? mine : theirs,
    changes: [{ path, before: base, after: theirs, isList: false, isReplaced }],
  }
}

/** An item of a changed list. Its origin is its index in the earlier list, which a new item does not have. */
interface Item {
  value: unknown
  origin?: number
}

/** The gateway numbers the rules that have no ID, so such an ID may pass to another rule. */
function identityOf(value: unknown): unknown {
  const identity = isObject(value) ? (value.id ?? value.name) : undefined
  return /^rule-\d+$/.test(String(identity)) ? undefined : identity
}

/** Finds the origin of each item: an equal item, or else one with its ID, or else the one whose place it has taken. */
function trace(base: unknown[], list: unknown[]): Item[] {
  const items: Item[] = list.map((value) => ({ value }))
  const tests: ((old: unknown, value: unknown, isInPlace: boolean) => boolean)[] = [
    (old, value) => isSame(old, value),
    (old, value) => identityOf(old) !== undefined && identityOf(old) === identityOf(value),
    (old, value, isInPlace) => isInPlace && base.length === list.length && identityOf(old) === identityOf(value),
  ]
  const taken = new Set<number>()
  for (const test of tests) {
    for (const [index, item] of items.entries()) {
      if (item.origin !== undefined) continue
      const origin = base.findIndex((old, i) => !taken.has(i) && test(old, item.value, i === index))
      if (origin >= 0) taken.add((item.origin = origin))
    }
  }
  return items
}

const originsOf = (items: Item[]) => items.flatMap(({ origin }) => origin ?? [])
const isReordered = (items: Item[]) => originsOf(items).some((origin, i, all) => origin < (all[i - 1] ?? 0))
const valueFrom = (items: Item[], origin: number) => items.find((item) => item.origin === origin)?.value

/** Adds the items that only `others` has, each before the item that follows it there. */
function interleave(items: Item[], others: Item[]): Item[] {
  const result = [...items]
  let next = result.length
  for (const other of others.toReversed()) {
    const twin = items.find(
      ({ origin, value }) => origin === other.origin && (origin !== undefined || isSame(value, other.value)),
    )
    if (twin) next = result.indexOf(twin)
    else result.splice(next, 0, other)
  }
  return result
}

/** Merges item by item and keeps the order, which decides the first model of a route or the first task of a crew. */
function mergeLists(base: unknown[], mine: unknown[], theirs: unknown[], path: string[]) {
  const [own, other] = [trace(base, mine), trace(base, theirs)]
  const versions = base.map((before, i) => {
    const [ownValue, after] = [valueFrom(own, i), valueFrom(other, i)]
    const isOwn = !isSame(before, ownValue)
    return { before, after, kept: isOwn ? ownValue : after, isReplaced: isOwn && !isSame(ownValue, after) }
  })
  const ordered = isReordered(other) && !isReordered(own) ? interleave(other, own) : interleave(own, other)
  const merged = ordered.map(({ origin, value }) => (origin === undefined ? value : versions[origin]!.kept))

  const added = other.filter(({ origin }) => origin === undefined).map(({ value }) => value)
  const changes: FieldChange[] = [false, true].flatMap((isReplaced) => {
    const edits = versions.filter((it) => it.isReplaced === isReplaced && !isSame(it.before, it.after))
    const before = edits.map((it) => it.before)
    const after = [...edits.map((it) => it.after).filter((it) => it !== undefined), ...(isReplaced ? [] : added)]
    return before.length + after.length > 0 ? [{ path, before, after, isList: true, isReplaced }] : []
  })
  if (isReordered(other)) {
    const isReplaced = isReordered(own) && !isSame(originsOf(own), originsOf(other))
    changes.push({ path: [...path, 'order'], before: base, after: theirs, isList: false, isReplaced })
  }
  return { merged: merged.filter((value) => value !== undefined), changes }
}
