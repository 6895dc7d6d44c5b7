import { useQuery, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { gateway, unwrap } from '../api/gateway'
import { endOf, extend, type ThreadWindow } from './threadWindow'

const FIRST_PAGE = 20
const LATER_PAGES = 120
/** This many calls are loaded without the user asking for more. */
const CALLS_AT_ONCE = 500
const POLL_INTERVAL_MS = 3_000

/** Loads a thread from its start or around one call. A short first page is shown at once, and later calls are appended. */
export function useThread(id: string, around?: string) {
  const cache = useQueryClient()
  const [offset, setOffset] = useState(around ? undefined : 0)
  const [limit, setLimit] = useState(CALLS_AT_ONCE)
  const queryKey = ['/v1/threads/{id}', id, around, offset]
  const { data, error } = useQuery<ThreadWindow>({
    queryKey, enabled: id !== '', gcTime: 0, structuralSharing: false,
    queryFn: async ({ signal }) => {
      const load = (start: number | undefined, size: number): Promise<ThreadWindow> =>
        unwrap(gateway.GET('/v1/threads/{id}', { params: { path: { id }, query: { offset: start, around, limit: size } }, signal }))
      const loaded = cache.getQueryData<ThreadWindow>(queryKey)
      if (!loaded) return load(offset, FIRST_PAGE)
      if (loaded.items.length >= limit) return loaded
      return extend(loaded, await load(endOf(loaded), LATER_PAGES)) ?? load(loaded.offset, Math.min(CALLS_AT_ONCE, loaded.items.length + 1))
    },
    refetchInterval: ({ state }) => {
      if (!state.data || state.data.items.length >= limit) return false
      return endOf(state.data) < state.data.calls && !state.error ? 50 : POLL_INTERVAL_MS
    },
  })
  const earlier = data?.offset ?? 0
  const later = data ? data.calls - endOf(data) : 0
  const isFull = !!data && data.items.length >= limit
  const showEarlier = () => {
    setOffset(Math.max(0, earlier - CALLS_AT_ONCE))
    setLimit(limit + CALLS_AT_ONCE)
  }
  return { thread: data, error, earlier, later, focus: offset === undefined ? around : undefined, showEarlier, showLater: isFull ? () => setLimit(limit + CALLS_AT_ONCE) : undefined }
}
