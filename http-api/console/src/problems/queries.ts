import { useQuery } from '@tanstack/react-query'
import { read } from '../api/gateway'
import { usePermissions } from '../api/permissions'

export const REFRESH_MS = 10_000

export type ResourceKind = 'agent' | 'tool' | 'provider'

/** Loads the open problems that the user may see. */
export function useOpenProblems(filter: Partial<Record<ResourceKind, string>> = {}) {
  const enabled = usePermissions()('run:read')
  const query = read('/v1/problems', { query: { ...filter, state: 'open', limit: 100 } })
  const { data, error, isLoading } = useQuery({ ...query, enabled, refetchInterval: REFRESH_MS })
  return { items: data?.items ?? [], hasMore: !!data?.nextCursor, error, isLoading }
}

/** Loads the problems that are too rare to open, but have runs to repair. */
export function useRareUnfinished() {
  const enabled = usePermissions()('run:read')
  const query = read('/v1/problems', { query: { state: 'watching', unfinished: true, limit: 100 } })
  return useQuery({ ...query, enabled, refetchInterval: REFRESH_MS }).data?.items ?? []
}

/** Loads the last 24 hours of one resource. With `inList`, the rows of a list share one request. */
export function useActivity(by: ResourceKind, name: string, inList = false) {
  const enabled = usePermissions()('run:read')
  const query = read('/v1/activity', { query: { by, name: inList ? undefined : name, hours: 24 } })
  const { data, dataUpdatedAt } = useQuery({ ...query, enabled, refetchInterval: 3 * REFRESH_MS })
  return { activity: data?.items.find((item) => item.name === name), isLoaded: !!data, loadedAt: dataUpdatedAt }
}
