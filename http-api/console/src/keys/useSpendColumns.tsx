import { useQuery } from '@tanstack/react-query'
import type { Schemas } from '../api/gateway'
import { fetchAll, wholeList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { describeScope } from '../operate/budgets'
import { useNow } from '../ui/now'
import { countOf } from '../ui/quantities'
import type { Column } from '../ui/Table'
import { BudgetBalance } from '../usage/BudgetBalance'
import { presetPeriods, sumRows, type UsageRow } from '../usage/report'
import { Cost } from '../usage/UsageReport'
import { findKeyBudgets } from './keyBudgets'
import css from './Keys.module.css'

type Key = Schemas['Key']

/** Returns the columns with each key's spend and budgets. A column is left out if the user may not read its data. */
export function useSpendColumns(keys: Key[]): Column<Key>[] {
  const may = usePermissions()
  const month = presetPeriods(useNow())['This month']
  const usage = useQuery({
    queryKey: ['/v1/usage', month, 'keys'],
    queryFn: ({ signal }) => fetchAll<UsageRow>('/v1/usage', { ...month, by: 'key' }, signal),
    enabled: may('usage:read'),
  })
  const budgets = useQuery({ ...wholeList('/v1/budgets'), enabled: may('admin:budget:read') })
  const pending = (error: Error | null) => <span className="quiet">{error?.message ?? 'Loading …'}</span>
  const spend: Column<Key> = {
    name: 'Spent this month',
    show: ({ principal }) => (usage.data
      ? <Spend rows={usage.data.filter(({ key }) => key === principal)} keys={keys.filter((key) => key.principal === principal).length} />
      : pending(usage.error)),
  }
  const budget: Column<Key> = {
    name: 'Budget',
    show: ({ principal }) => (budgets.data ? <Budgets all={budgets.data} principal={principal} /> : pending(budgets.error)),
  }
  return [...may('usage:read') ? [spend] : [], ...may('admin:budget:read') ? [budget] : []]
}

/** Usage is recorded by principal, so keys of the same principal have one total. */
function Spend({ rows, keys }: { rows: UsageRow[]; keys: number }) {
  const totals = sumRows(rows)
  return (
    <div>
      <Cost totals={totals} />
      <p className="quiet">{countOf(totals.calls, 'call')}{keys > 1 && ` by the ${keys} keys of this principal`}</p>
    </div>
  )
}

function Budgets({ all, principal }: { all: Schemas['Budget'][]; principal: string }) {
  const found = findKeyBudgets(all, principal)
  if (found.length === 0) return <span className="quiet">None for this key or its team</span>
  return (
    <div className={css.budgets}>
      {found.map(({ budget: { name, scope }, counter }) => (
        <div key={name}><p className="quiet">For {describeScope(scope)}</p><BudgetBalance name={name!} counter={counter} /></div>
      ))}
    </div>
  )
}
