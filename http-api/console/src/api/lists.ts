import { queryOptions, useQuery } from '@tanstack/react-query'
import { ApiError, gateway, unwrap, type Schemas } from './gateway'
import { usePermissions } from './permissions'

/** A team as the gateway returns it, with every list. */
export type Team = Schemas['Team'] & Required<Pick<Schemas['Team'], 'name' | 'members' | 'leads' | 'groups' | 'models' | 'tools' | 'allowances'>>

/** The lists that forms and reports need in full, with the type of their items. */
interface Lists {
  '/v1/agents': Schemas['Agent']
  '/v1/budgets': Schemas['Budget']
  '/v1/channels': Schemas['Channel']
  '/v1/crews': Schemas['Crew']
  '/v1/grants': Schemas['Grant']
  '/v1/hooks': Schemas['Hook']
  '/v1/keys': Schemas['Key']
  '/v1/me/grants': Schemas['Grant']
  '/v1/model-routes': Schemas['ModelRoute']
  '/v1/people': Schemas['Person']
  '/v1/policies': Schemas['Policy']
  '/v1/providers': Schemas['Provider']
  '/v1/reservations': Schemas['Reservation']
  '/v1/roles': Schemas['Role']
  '/v1/secrets': Schemas['Secret']
  '/v1/suites': Schemas['Suite']
  '/v1/teams': Team
  '/v1/tools': Schemas['Tool']
  '/v1/workflows': Schemas['WorkflowVersion']
}

const MAX_PAGES = 200
const PAGE_SIZE = 500

/** Fetches every page of a list. It fails rather than return a part of the list. */
export async function fetchAll<T>(path: string, query: object = {}, signal?: AbortSignal): Promise<T[]> {
  const all: T[] = []
  let cursor: string | undefined
  for (let page = 0; page < MAX_PAGES; page++) {
    const request = gateway.GET(path as never, { params: { query: { ...query, cursor } }, signal } as never)
    const { items, nextCursor } = await unwrap<{ items: T[]; nextCursor?: string }>(request as never)
    all.push(...items)
    if (!nextCursor) return all
    cursor = nextCursor
  }
  throw new ApiError({ type: 'about:blank', title: 'List too long', status: 413, instance: path, detail: `${path} has more than ${MAX_PAGES} pages.` })
}

/** The query for a whole list. */
export const wholeList = <P extends keyof Lists>(path: P) =>
  queryOptions({ queryKey: [path, 'whole'], queryFn: ({ signal }) => fetchAll<Lists[P]>(path, { limit: PAGE_SIZE }, signal) })

/** Returns a whole list for a picker. It is empty while it loads, and for a user without the permission. */
export function useList<P extends keyof Lists>(path: P, permission: string): Lists[P][] {
  const may = usePermissions()
  return useQuery({ ...wholeList(path), enabled: may(permission) }).data ?? []
}

/** Refuses a name that is taken, before a request that cannot check that itself. */
export async function requireNew(path: keyof Lists, noun: string, name: string): Promise<void> {
  if ((await fetchAll<{ name?: string }>(path)).some((item) => item.name === name)) {
    throw new Error(`A ${noun} named “${name}” already exists. Choose another name, or edit that ${noun}.`)
  }
}
