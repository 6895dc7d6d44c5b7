import { useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { read } from '../api/gateway'
import type { Totals } from './report'
import css from './Usage.module.css'

/** Providers cache no shorter prompt. */
const MIN_CACHED_TOKENS = 1024

/**
 * Links to the calls that missed the prompt cache, if the reader can list one. Totals cannot tell that.
 * Mostly short prompts get no link, because the gateway would read all their calls to find none.
 */
export function MissesLink({ totals, filters }: { totals: Totals; filters: object }) {
  const query = { ...filters, cache: 'missed' as const }
  const misses = useQuery({
    ...read('/v1/model-calls', { query: { ...query, limit: 1 } }),
    enabled: totals.calls > 0 && totals.input >= totals.calls * MIN_CACHED_TOKENS,
    throwOnError: false,
  }).data
  if (!misses?.items.length) return null
  return (
    <p className={css.misses}>
      <Link to="/calls" search={query as never}>
        List misses
      </Link>
    </p>
  )
}
