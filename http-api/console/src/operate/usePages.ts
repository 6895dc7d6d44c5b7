import { useInfiniteQuery } from '@tanstack/react-query'
import { useNextPage } from '../ui/useNextPage'

interface Found<T> { items: T[]; nextCursor?: string }

/** Loads a list page by page. `more` is defined while there is another page. */
export function usePages<T>(key: readonly unknown[], load: (cursor: string | undefined, signal: AbortSignal) => Promise<Found<T>>, refetchInterval?: number) {
  const pages = useInfiniteQuery({
    queryKey: [...key, 'pages'], queryFn: ({ pageParam, signal }) => load(pageParam, signal), refetchInterval,
    initialPageParam: undefined as string | undefined, getNextPageParam: ({ nextCursor }) => nextCursor, throwOnError: (_, { state }) => state.data === undefined,
  })
  return { rows: pages.data?.pages.flatMap(({ items }) => items) ?? [], ready: pages.isSuccess, error: pages.error, more: useNextPage(key, pages) }
}
