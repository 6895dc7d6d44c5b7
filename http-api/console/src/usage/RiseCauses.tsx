import { Link } from '@tanstack/react-router'
import { useOpenProblems } from '../problems/queries'
import { Notice } from '../ui/Notice'
import { dollars } from '../ui/runs'
import { findCacheLosses } from './cacheLoss'
import { cachedShare, formatDay, timesOf } from './report'
import type { Dimension, Group, Interval, Period, UsageFilters } from './report'

const SHOWN = 3

interface Props {
  groups: Group[]
  period: Period
  interval: Interval
  filters: UsageFilters
  dimension: Dimension
}

/** Names what is known to have made calls dearer: lost cache hits in the report, and the open problems of cost. */
export function RiseCauses({ groups, period, interval, filters, dimension }: Props) {
  const losses = findCacheLosses(groups, interval).filter(({ group }) => group.value)
  const problems = useOpenProblems().items.filter(
    ({ kind, team, since }) =>
      kind === 'cost' && (!filters.team || team === filters.team) && since < timesOf(period).to,
  )
  if (losses.length + problems.length === 0) return null
  return (
    <Notice>
      {losses.slice(0, SHOWN).map(({ group, since, before, after }) => {
        const times = { ...timesOf(period), from: timesOf(period, since).from }
        return (
          <p key={group.name}>
            <b>{group.name}</b> has missed the provider’s prompt cache since {formatDay(since)}. Its cached input fell
            from {cachedShare(before)} to {cachedShare(after)}, and its average call went from{' '}
            {dollars(before.cost / before.calls)} to {dollars(after.cost / after.calls)}.{' '}
            <Link to="/calls" search={{ ...filters, [dimension]: group.value, ...times, cache: 'missed' } as never}>
              List the calls that missed the cache
            </Link>
          </p>
        )
      })}
      {problems.slice(0, SHOWN).map(({ id, title }) => (
        <p key={id}>
          Open problem:{' '}
          <Link to="/problems/$id" params={{ id }}>
            {title}
          </Link>
        </p>
      ))}
      {Math.max(losses.length, problems.length) > SHOWN && <p>There are more. Filter by a team to see its own.</p>}
    </Notice>
  )
}
