import type { InfiniteData, UseInfiniteQueryResult } from '@tanstack/react-query'
import { useEffect, useState } from 'react'

/**
 * Returns the function that loads a list's next page, if there is one.
 * A refresh of the list cancels that request, so it is repeated afterwards.
 */
export function useNextPage(key: unknown, pages: UseInfiniteQueryResult<InfiniteData<unknown>>) {
  const { data, error, fetchNextPage, hasNextPage, isFetching } = pages
  const end = JSON.stringify([key, data?.pages.length])
  const [askedAt, setAskedAt] = useState<string>()
  // A request that has succeeded or failed is not repeated.
  if (askedAt && (askedAt !== end || (error && !isFetching))) setAskedAt(undefined)
  const wasCancelled = askedAt === end && hasNextPage && !isFetching && !error
  useEffect(() => {
    if (wasCancelled) void fetchNextPage({ cancelRefetch: false })
  }, [wasCancelled, fetchNextPage])
  if (!hasNextPage) return undefined
  return () => {
    void fetchNextPage()
    setAskedAt(end)
  }
}
