import { useQuery } from '@tanstack/react-query'
import { read } from '../api/gateway'
import { fetchAll } from '../api/lists'
import type { Choice } from '../ui/Picker'

interface Item {
  id?: string
  name?: string
  description?: string
  principal?: string
  roles?: string[]
  namespace?: string
}

/** Loads a list for a picker. The list is empty while it loads, and for a user who may not read it. */
function useItems(path: string): Item[] {
  return (
    useQuery({
      queryKey: [path, 'choices'],
      queryFn: ({ signal }) => fetchAll<Item>(path, { limit: 500 }, signal),
      staleTime: 30_000,
    }).data ?? []
  )
}

type ListPath =
  | '/v1/tools'
  | '/v1/agents'
  | '/v1/guardrails'
  | '/v1/knowledge'
  | '/v1/secrets'
  | '/v1/channels'
  | '/v1/teams'
  | '/v1/model-routes'

export function useNameChoices(path: ListPath): Choice[] {
  return useItems(path).map(({ name = '', description }) => ({ value: name, description: description?.slice(0, 120) }))
}

export function useNamespaceChoices(): string[] {
  return [...new Set(useItems('/v1/workflows').map(({ namespace = '' }) => namespace))]
}

/** Authors and leads get these names without the right to read the definitions. */
const useNames = () => useQuery(read('/v1/me/choices')).data ?? { roles: [], channels: [] }

export function useChannelChoices(): string[] {
  return [...new Set([...useNames().channels, ...useItems('/v1/channels').map(({ name = '' }) => name)])]
}

/** Lists the defined roles and those that keys have, since an approver's role needs no definition. */
export function useRoleChoices(): string[] {
  const defined = [...useNames().roles, ...useItems('/v1/roles').map(({ name = '' }) => name)]
  return [...new Set(['admin', ...defined, ...useItems('/v1/keys').flatMap(({ roles = [] }) => roles)])].toSorted()
}

export function useUserChoices(): string[] {
  return useItems('/v1/people').map(({ id = '' }) => id)
}

export function useApproverChoices(): string[] {
  return [...useRoleChoices().map((role) => `role:${role}`), 'role:owner:lead', ...useUserChoices()]
}
