import { useInfiniteQuery } from '@tanstack/react-query'
import { useEffect } from 'react'
import { ApiError, gateway, unwrap } from '../api/gateway'

export interface IncidentQuery { text?: string; url?: string; document?: string; from: string; to: string }

const MAX_RETRIES = 15
const RETRY_DELAY_MS = 2_000

/** Loads the pages of a search one after the other, until it is complete or paused. */
export function useIncidentSearch(query: IncidentQuery, paused: boolean) {
  const { data, error, hasNextPage, isFetching, fetchNextPage, refetch } = useInfiniteQuery({
    // The key is no path, and the data is static, so that nothing repeats an audited search unasked.
    queryKey: ['incident-search', query], staleTime: 'static', gcTime: 10 * 60_000, initialPageParam: undefined as string | undefined,
    queryFn: ({ pageParam, signal }) => unwrap(gateway.POST('/v1/incidents/search', { body: { ...query, cursor: pageParam }, signal })),
    getNextPageParam: ({ nextCursor }) => nextCursor,
    retry: (failures, failure) => failures < MAX_RETRIES && failure instanceof ApiError && failure.problem.status === 503,
    retryDelay: RETRY_DELAY_MS,
  })
  const pages = data?.pages ?? []
  // A fast page can arrive without a render in between, so the number of pages triggers the next one.
  const continueAfter = hasNextPage && !isFetching && !paused && !error ? pages.length : 0
  useEffect(() => { if (continueAfter > 0) void fetchNextPage() }, [continueAfter, fetchNextPage])
  return { pages, error, isComplete: pages.length > 0 && !hasNextPage, retry: () => void (pages.length > 0 ? fetchNextPage() : refetch()) }
}
