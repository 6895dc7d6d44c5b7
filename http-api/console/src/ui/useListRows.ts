import { keepPreviousData, useInfiniteQuery } from '@tanstack/react-query'
import { useNavigate, useSearch } from '@tanstack/react-router'
import { useRef } from 'react'
import { ApiError, load, type Schemas } from '../api/gateway'
import { joinPages, toValues, type ListValues, type Total } from './listState'
import { useNextPage } from './useNextPage'

export interface ListAddress {
  values: ListValues
  change: (changed: ListValues) => void
}

/** Keeps a list's filters and order in the address, including those for which it has no field. */
export function useListAddress(): ListAddress {
  const navigate = useNavigate()
  const change = (changed: ListValues) =>
    void navigate({
      search: ((before: object) => toValues({ ...before, ...changed })) as never,
      replace: true,
      resetScroll: false,
    })
  return { values: toValues(useSearch({ strict: false })), change }
}

/** The loaded part of a list. `total` is absent until the first page has arrived. */
export interface ListRows<T> {
  rows: T[]
  total: Total | undefined
  /** Loads the next page, if there is one. */
  more: (() => void) | undefined
  error: Error | null
  /** Whether the rows still belong to earlier filters. */
  isOutdated?: boolean
  unreadable?: number
}

interface Items {
  '/v1/approvals': Schemas['Approval']
  '/v1/model-calls': Schemas['ModelCall']
  '/v1/problems': Schemas['ProblemGroup']
  '/v1/runs': Schemas['RunLine']
}

interface Page<T> {
  items: T[]
  nextCursor?: string
  total?: number
  totalIsExact?: boolean
  unreadable?: unknown[]
}

export const PAGE_SIZE = 25

/** Counting costs more than a page, so a count that has reached its bound is repeated only after this time. */
const RECOUNT_AFTER_MS = 60_000

/** Loads a list page by page. The gateway filters, sorts and counts it. */
export function useListRows<P extends keyof Items>(path: P, query: object, refetchInterval: number) {
  const bound = useRef<{ key: string; at: number; total: number }>(undefined)
  async function loadPage(cursor: string | undefined, signal: AbortSignal): Promise<Page<Items[P]>> {
    const key = JSON.stringify(query)
    const known = bound.current?.key === key && Date.now() - bound.current.at < RECOUNT_AFTER_MS && bound.current
    const params = { query: { limit: PAGE_SIZE, count: !cursor && !known, ...query, cursor } }
    const page = (await load(path, params as never, signal)) as Page<Items[P]>
    if (page.totalIsExact === false) bound.current = { key, at: Date.now(), total: page.total! }
    return known && page.nextCursor ? { ...page, total: known.total, totalIsExact: false } : page
  }
  const pages = useInfiniteQuery({
    queryKey: [path, 'pages', query],
    queryFn: ({ pageParam, signal }) => loadPage(pageParam, signal),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: ({ nextCursor }) => nextCursor,
    // An approval of an earlier search must not be opened in place of a match.
    placeholderData: path === '/v1/approvals' ? undefined : keepPreviousData,
    refetchInterval,
    throwOnError: (error) => error instanceof ApiError && error.problem.status === 403,
  })
  const nextPage = useNextPage([path, query], pages)
  const loaded = pages.data?.pages ?? []
  const rows = joinPages(loaded)
  const [first] = loaded
  const hasMore = !!loaded.at(-1)?.nextCursor
  const total = hasMore
    ? { count: Math.max(first?.total ?? 0, rows.length), isExact: first?.totalIsExact === true }
    : { count: rows.length, isExact: true }
  return {
    rows,
    total: first && total,
    more: nextPage,
    error: pages.error,
    isOutdated: pages.isPlaceholderData,
    isFetching: pages.isFetching,
    unreadable: loaded.flatMap((it) => it.unreadable ?? []).length,
  }
}
