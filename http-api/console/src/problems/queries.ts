import { useQuery } from '@tanstack/react-query'
import { read } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import type { Problem } from './describe'

export const REFRESH_MS = 10_000
export const SHOWN_PROBLEMS = 5

export type ResourceKind = 'agent' | 'tool' | 'provider'
type Filter = Partial<Record<ResourceKind, string>>

/** Loads the open problems that the user may see. */
export function useOpenProblems(filter: Filter = {}) {
  const enabled = usePermissions()('run:read')
  const query = read('/v1/problems', { query: { ...filter, state: 'open', count: true, limit: 100 } })
  const { data, error, isLoading } = useQuery({ ...query, enabled, refetchInterval: REFRESH_MS })
  const items = data?.items ?? []
  // A repaired problem stays open until it has been quiet for a while, but needs nobody.
  const unrepaired = (data?.total ?? 0) - items.filter((it) => it.repaired).length
  return { items, unrepaired, error, isLoading }
}

/** Loads the problems that are rare or have ended, but have runs to repair. */
export function useOtherUnfinished() {
  const enabled = usePermissions()('run:read')
  const query = read('/v1/problems', { query: { unfinished: true, limit: 200 } })
  const { data } = useQuery({ ...query, enabled, refetchInterval: REFRESH_MS })
  return data?.items.filter(({ state }) => state === 'watching' || state === 'resolved') ?? []
}

/**
 * Returns the first few problems of a filter, and all that have runs to repair. Their overviews take longer, and are
 * added when they arrive.
 */
export function useOverviews(problems: Problem[], filter: Filter & { state?: 'open'; unfinished?: boolean }) {
  const shown = problems.filter(({ unfinishedRuns }, index) => index < SHOWN_PROBLEMS || unfinishedRuns)
  // The open problems come first in every list.
  const limit = filter.state && shown.length <= SHOWN_PROBLEMS ? SHOWN_PROBLEMS : 4 * SHOWN_PROBLEMS
  const query = read('/v1/problems', { query: { ...filter, overview: true, limit } })
  const { data } = useQuery({ ...query, enabled: shown.length > 0, refetchInterval: REFRESH_MS })
  return shown.map((problem) => ({ ...data?.items.find(({ id }) => id === problem.id), ...problem }))
}

/** Loads the last 24 hours of one resource. With `inList`, the rows of a list share one request. */
export function useActivity(by: ResourceKind, name: string, inList = false) {
  const enabled = usePermissions()('run:read')
  const query = read('/v1/activity', { query: { by, name: inList ? undefined : name, hours: 24 } })
  const { data, dataUpdatedAt } = useQuery({ ...query, enabled, refetchInterval: 3 * REFRESH_MS })
  return { activity: data?.items.find((item) => item.name === name), isLoaded: !!data, loadedAt: dataUpdatedAt }
}
