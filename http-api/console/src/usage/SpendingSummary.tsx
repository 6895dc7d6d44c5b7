import { useQuery } from '@tanstack/react-query'
import type { Schemas } from '../api/gateway'
import { fetchAll } from '../api/lists'
import { describeLimits, describeScope } from '../operate/budgets'
import { formatCaller } from '../ui/plainWords'
import { countOf } from '../ui/quantities'
import { Card } from '../ui/Table'
import { Balance } from './BudgetBalance'
import { MonthSpend, useMonthUsage } from './MonthSpend'
import { sumRows, type UsageFilters } from './report'
import css from './Usage.module.css'

const REFRESH_MS = 15_000

function describeBudget({ name = '', source, scope }: Schemas['Budget']): string {
  if (source !== 'team') return `Budget for ${describeScope(scope).replace('Everything', 'all calls')}`
  const [, team, member] = name.split(':')
  if (member === 'service') return `Cap of ${formatCaller((scope as Record<string, string>).key!)}`
  return member ? `Your allowance in ${team}` : `Budget of the team ${team}`
}

/** Shows the spend of this month beside what is left of the budgets that `budgets` selects. */
export function SpendingSummary({ title, filters, budgets: query }: { title: string; filters: UsageFilters; budgets: { mine: true } | { team: string } }) {
  const usage = useMonthUsage(filters.team ? 'key' : 'model', filters)
  const { data, error, dataUpdatedAt } = useQuery({
    queryKey: ['/v1/budgets', query], queryFn: ({ signal }) => fetchAll<Schemas['Budget']>('/v1/budgets', query, signal), refetchInterval: REFRESH_MS,
  })
  // A team's page shows the allowance of each member in its table of members.
  const budgets = data?.filter((budget) => (budget.limits || budget.usage?.length) && !('team' in query && budget.name?.includes(':member:')))
  return (
    <Card title={title}>
      <dl className={css.summary}>
        <div>
          <dt>This month</dt>
          <dd className={css.amount}><MonthSpend usage={usage} /></dd>
          {usage.rows && <dd className="quiet">{countOf(sumRows(usage.rows).calls, 'call')}</dd>}
        </div>
        {budgets?.map((budget) => (
          <div key={budget.name}><dt title={describeLimits(budget)}>{describeBudget(budget)}</dt><dd><Balance budget={budget} now={dataUpdatedAt} unnamed={'mine' in query} /></dd></div>
        ))}
        {!budgets?.length && <div><dt>Budget</dt><dd className="quiet">{error?.message ?? (budgets ? 'No budget limits this spending.' : 'Loading …')}</dd></div>}
      </dl>
    </Card>
  )
}
