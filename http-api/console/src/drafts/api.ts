import { useQuery } from '@tanstack/react-query'
import { ApiError, gateway, nullIfAbsent, unwrap, type Schemas } from '../api/gateway'
import { deleteResource, saveResource, type Seen } from '../api/save'

/** An agent or a crew. Both have the same routes for drafts. */
export interface Owner { kind: 'agent' | 'crew'; name: string }

/** The routes of crews have the same types as those of agents, apart from the definition. */
const pathOf = <T extends 'draft' | 'publish' | 'required-suite'>({ kind }: Owner, route: T) => `/v1/${kind}s/{name}/${route}` as `/v1/agents/{name}/${T}`
const paramsOf = ({ name }: Owner) => ({ path: { name } })

export const loadDraft = (owner: Owner) => unwrap(gateway.GET(pathOf(owner, 'draft'), { params: paramsOf(owner) }))
export const saveDraft = (owner: Owner, definition: object, seen: Seen | undefined) => saveResource(pathOf(owner, 'draft'), { params: paramsOf(owner), body: definition as never }, seen)
export const discardDraft = (owner: Owner, seen: Seen) => deleteResource(pathOf(owner, 'draft'), { params: paramsOf(owner) }, seen)
export const publishDraft = (owner: Owner, digest: string) => unwrap<unknown>(gateway.POST(pathOf(owner, 'publish'), { params: paramsOf(owner), body: { digest } }))

export const setRequiredSuite = (owner: Owner, body: Schemas['RequiredSuite'], seen: Seen | undefined) => saveResource(pathOf(owner, 'required-suite'), { params: paramsOf(owner), body }, seen)
export const removeRequiredSuite = (owner: Owner, seen: Seen) => deleteResource(pathOf(owner, 'required-suite'), { params: paramsOf(owner) }, seen)

/** The query for the draft. Its data is null if there is none. */
export const draftQuery = (owner: Owner) => ({ queryKey: ['draft', owner], queryFn: () => loadDraft(owner).catch(nullIfAbsent), staleTime: 0 })

/** The query for the live definition. Its data is null if there is only a draft, and it fails if there is neither. */
export const liveQuery = <T>(owner: Owner) => ({
  queryKey: [`/v1/${owner.kind}s/{name}`, 'or a draft', owner.name],
  queryFn: () => unwrap<T>(gateway.GET(`/v1/${owner.kind}s/{name}`, { params: paramsOf(owner) }) as never).catch(async (error: unknown) => {
    if (nullIfAbsent(error) === null && await loadDraft(owner).catch(nullIfAbsent)) return null
    throw error
  }),
})

export const useRequiredSuite = (owner: Owner) => useQuery({
  queryKey: ['required-suite', owner], queryFn: () => unwrap(gateway.GET(pathOf(owner, 'required-suite'), { params: paramsOf(owner) })).catch(nullIfAbsent),
})

export const isSuiteNotPassed = (error: unknown): boolean => error instanceof ApiError && error.problem.code === 'suite_not_passed'

export const writePermission = ({ kind }: Owner) => (kind === 'agent' ? 'agent:write' : 'workflow:write')
