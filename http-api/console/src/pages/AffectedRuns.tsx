import { useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { read, type Schemas } from '../api/gateway'
import { me } from '../api/reads'
import { mayListAffectedRuns } from '../run/loss'
import { StatusBadge } from '../ui/StatusBadge'
import css from './HomePage.module.css'

const MAX_RUNS = 20
const MAX_CALLS = 3

/** Returns the first page of the runs that a database failover affected. It is undefined if there are none or the caller may not list them. */
export function useAffectedRuns() {
  const enabled = mayListAffectedRuns(useQuery(me).data?.permissions ?? [])
  const page = useQuery({ ...read('/v1/affected-runs', { query: { limit: MAX_RUNS } }), enabled, refetchInterval: 10_000 }).data
  return page?.items.length ? page : undefined
}

/** Lists the runs that a database failover affected, with the calls that may be repeated. */
export function AffectedRuns() {
  const page = useAffectedRuns()
  if (!page) return null
  return (
    <section className={css.attention} aria-label="Affected runs">
      <StatusBadge state="unknown" word={false} />
      <div>
        <h2>Runs affected by a database failover</h2>
        {page.items.map((item) => <p key={`${item.run} ${item.foundAt}`}><Link to="/runs/$id" params={{ id: item.run }}>{item.run}</Link> {describeEntry(item)}</p>)}
        {page.nextCursor && <p>More runs are affected. <code>signalbox problems affected</code> lists them.</p>}
      </div>
    </section>
  )
}

function describeEntry({ storedRows, calls, complete }: Schemas['AffectedRun']): string {
  const named = calls.slice(0, MAX_CALLS).map(({ target, key }) => `${target} (${key})`).join(', ')
  return [
    storedRows === 0 ? 'was lost entirely.' : 'lost part of its history.',
    named && `These calls may be repeated: ${named}${calls.length > MAX_CALLS ? ` and ${calls.length - MAX_CALLS} more` : ''}.`,
    !complete && 'Further calls may have been sent that are not known.',
  ].filter(Boolean).join(' ')
}
