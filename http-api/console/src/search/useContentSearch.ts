import { useInfiniteQuery, useQueryClient } from '@tanstack/react-query'
import { useEffect, useState } from 'react'
import { gateway, unwrap } from '../api/gateway'

/** A search that finds nothing reads this many pages before it asks whether to continue. */
const PAGES_AT_ONCE = 10

export type ContentSearch = ReturnType<typeof useContentSearch>

/** Searches the content of runs and threads, newest first. It is costly and audited, so it waits for `start`. */
export function useContentSearch(text: string, { from, to }: { from?: string; to?: string }) {
  const cache = useQueryClient()
  const keyOf = (words: string) => ['content-search', words, from, to]
  const [started, setStarted] = useState<string>()
  const isStarted = started === keyOf(text).join()
  const { data, error, isFetching, hasNextPage, fetchNextPage } = useInfiniteQuery({
    queryKey: keyOf(text),
    queryFn: ({ pageParam: cursor, signal }) =>
      unwrap(gateway.POST('/v1/search', { body: { text, from, to, cursor }, signal })),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: ({ nextCursor }) => nextCursor,
    enabled: isStarted && text !== '',
    staleTime: 'static',
    retry: false,
  })
  const pages = data?.pages ?? []
  const continues =
    isStarted && hasNextPage && !error && pages.at(-1)?.items.length === 0 && pages.length % PAGES_AT_ONCE !== 0
  useEffect(() => {
    if (continues && !isFetching) void fetchNextPage()
  }, [continues, isFetching, pages.length, fetchNextPage])

  function start(words: string) {
    void cache.resetQueries({ queryKey: keyOf(words) })
    setStarted(keyOf(words).join())
  }
  const next = () => (hasNextPage ? void fetchNextPage() : start(text))
  return { text, hasPeriod: !!(from ?? to), pages, error, isSearching: isFetching || continues, start, next }
}
