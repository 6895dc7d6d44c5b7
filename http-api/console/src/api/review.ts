import { askAbout } from './conflict'
import { ApiError, load, nullIfAbsent } from './gateway'
import { mergeChanges } from './merge'

type Fields = Record<string, unknown>
type Params = { path?: object } | undefined

/** The fields that the gateway derives. They are nobody's change. */
const DERIVED = `name etag version digest createdAt updatedAt warnings notice ownership source shadowed usage health
  unpricedModels approvalNeed missingCredentials formerLeads lastRefusal trouble since seenAt offered changes leftOut
  cases unusableCases revision requiredBy access`.split(/\s+/)

/** The resources whose response holds more than a request can change, or holds it elsewhere. */
const DEFINITIONS: [RegExp, (stored: Fields) => unknown][] = [
  [/^\/v1\/secrets\//, ({ origins, version }) => ({ origins, value: `Hidden, version ${String(version)}` })],
  [/\/draft$/, ({ definition }) => definition],
  [/^\/v1\/knowledge\//, ({ sources }) => sources],
  [/^\/v1\/problems\//, ({ state }) => ({ state })],
  [/\/retention$/, ({ modelCalls }) => ({ modelCalls })],
  [/\/cases\//, ({ input, checks, standIns }) => ({ input, checks, standIns })],
  [/^\/v1\/workflows\//, ({ items }) => ({ versions: (items as Fields[]).map(({ version }) => version) })],
]

/** A request to these routes leaves the fields that it does not have as they are. */
const PARTIAL = /^\/v1\/(access-settings|owners|problems|suites\/\{name}\/cases)/

function definitionIn(path: string, stored: object | undefined): Fields {
  const select = DEFINITIONS.find(([pattern]) => pattern.test(path))?.[1]
  const fields = Object.entries((stored && select ? select(stored as Fields) : stored) ?? {})
  return Object.fromEntries(fields.filter(([key]) => !DERIVED.includes(key)))
}

const nameIn = (params: Params): string => {
  const { name, document, case: caseName } = (params?.path ?? {}) as Record<string, string | undefined>
  return caseName ?? document ?? name ?? ''
}

/** Shows the other change. Returns the stored resource and a body with both changes, or throws if the user cancels. */
export async function review(path: string, params: Params, seen: object | undefined, body: Fields | undefined) {
  if (!seen && path.endsWith('}')) {
    throw new Error(`“${nameIn(params)}” already exists. Choose another name, or edit the existing one.`)
  }
  const current = await loadCurrent(path, params)
  if (!current && !body) return { current, merged: body }
  const base = definitionIn(path, seen)
  const isPartial = PARTIAL.test(path)
  const sent = Object.entries(body ?? {}).filter(([, value]) => value !== undefined)
  const mine = body && !isPartial ? body : { ...base, ...Object.fromEntries(sent) }
  const { merged, changes } = mergeChanges(base, mine, current ? definitionIn(path, current) : base)
  // The tag of a suite also covers its cases, which a deletion destroys and a save leaves alone.
  if (path === '/v1/suites/{name}' && current) {
    if (body && changes.length === 0) return { current, merged }
    const [before, after] = [seen, current].map((suite) => ({ cases: (suite as Fields).cases }))
    if (!body) changes.push(...mergeChanges(before, before, after).changes)
  }
  const target = path.replace(/\{(\w+)}/g, (_, key: string) => String((params!.path as Fields)[key]))
  if (!(await askAbout({ name: nameIn(params), target, current, changes, deletes: !body }))) {
    throw new Error(`Nothing was ${body ? 'saved' : 'deleted'}, because somebody else made a change first.`)
  }
  return { current, merged: body && !isPartial ? merged : body }
}

async function loadCurrent(path: string, params: Params): Promise<object | undefined> {
  try {
    return ((await load(path as never, { path: params?.path } as never).catch(nullIfAbsent)) ?? undefined) as
      object | undefined
  } catch (error) {
    // Some resources can be read only in their list.
    if (!(error instanceof ApiError && error.problem.status === 405)) throw error
    throw new Error('Somebody else has changed or deleted this in the meantime. Look at it again before you go on.', {
      cause: error,
    })
  }
}
