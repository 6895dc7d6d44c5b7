import { useQuery } from '@tanstack/react-query'
import { useEffect, useState } from 'react'
import { myApprovals } from '../api/reads'
import type { Approval } from '../pages/decision'
import type { ListValues } from '../ui/listState'
import { useListRows } from '../ui/useListRows'

const POLL_INTERVAL_MS = 10_000

/** A later request of the same call needs a decision of its own. */
const keyOf = ({ id, requestedAt, argumentsHash }: Approval) => `${id} ${requestedAt} ${argumentsHash}`

export type Inbox = ReturnType<typeof useInbox>

/** Loads the user's waiting or decided approvals, and finds the neighbours of the one that is open. */
export function useInbox(isHistory: boolean, { q, orderBy }: ListValues, chosen: string | undefined) {
  // The navigation's badge has counted the whole inbox, and the list shows the same number.
  const badge = useQuery(myApprovals).data
  const usesBadge = !isHistory && !q
  const query = {
    [isHistory ? 'decidedByMe' : 'mine']: true,
    q,
    orderBy,
    limit: 50,
    ...(usesBadge && { count: false }),
  }
  const list = useListRows('/v1/approvals', query, POLL_INTERVAL_MS)
  const total =
    usesBadge && list.total && badge ? { count: badge.total ?? 0, isExact: badge.totalIsExact !== false } : list.total
  // The list follows a decision after a moment, and must not offer its request again until then.
  const [decided, setDecided] = useState<string[]>([])
  const items = isHistory ? list.rows : list.rows.filter((it) => !decided.includes(keyOf(it)))

  // Without a choice, the first request stays open even if a more urgent one arrives while the user reads it.
  const [first, setFirst] = useState<string>()
  if (!chosen && !first && items[0]) setFirst(items[0].id)
  const id = chosen ?? first

  // When a request leaves the list, its successor takes its position.
  const index = items.findIndex((it) => it.id === id)
  const [position, setPosition] = useState(0)
  if (index >= 0 && index !== position) setPosition(index)

  // Another search or order starts from its first result.
  const [searched, setSearched] = useState(`${orderBy} ${q}`)
  if (`${orderBy} ${q}` !== searched) {
    setSearched(`${orderBy} ${q}`)
    setFirst(undefined)
    setPosition(0)
  }
  const following = items[index >= 0 ? index + 1 : position]

  const { more, isFetching, error } = list
  const needsMore = !following && !isFetching && !error
  useEffect(() => {
    if (needsMore) more?.()
  }, [needsMore, more])

  return {
    id,
    items,
    list: { ...list, rows: items, total },
    previous: items[(index >= 0 ? index : position) - 1],
    next: following ?? (more ? undefined : items.find((it) => it.id !== id)),
    markDecided: (approval: Approval) => setDecided((all) => [...all, keyOf(approval)]),
  }
}
