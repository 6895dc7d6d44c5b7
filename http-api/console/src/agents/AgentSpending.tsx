import { useQuery } from '@tanstack/react-query'
import { read } from '../api/gateway'
import { allows } from '../api/grants'
import { useGrants } from '../api/permissions'
import { summary } from '../api/reads'
import { useNow } from '../ui/now'
import { countOf } from '../ui/quantities'
import { dollars } from '../ui/runs'
import { presetPeriods, sumRows } from '../usage/report'

/** Today's cost of an agent. The summary's calls include refused and failed attempts, so the count is that of the usage report. */
export function AgentSpending({ agent }: { agent: string }) {
  const today = useQuery(summary).data?.spentToday.find((each) => each.agent === agent)
  const seesAllUsage = allows(useGrants().filter(({ namespace }) => namespace === '*'), 'usage:read')
  const period = presetPeriods(useNow()).Today
  const rows = useQuery({ ...read('/v1/usage', { query: { ...period, by: 'agent' } }), enabled: seesAllUsage }).data?.items.filter((row) => row.agent === agent)
  const { cost, calls, failed } = sumRows(rows ?? [])
  if (!today && calls + failed === 0) return <p className="quiet">No spending today.</p>
  const limit = today?.budget?.limits.money
  return (
    <p className="quiet">
      Spent {dollars(calls > 0 ? cost : today?.money ?? 0)}{limit ? ` of ${dollars(limit)}` : ''} today{calls > 0 && ` on ${countOf(calls, 'model call')}`}.
      {failed > 0 && ` ${countOf(failed, 'call')} failed at no cost.`}
    </p>
  )
}
