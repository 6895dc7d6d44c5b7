import { useQuery } from '@tanstack/react-query'
import type { Schemas } from '../api/gateway'
import { wholeList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { describeScope } from '../operate/budgets'
import type { Column } from '../ui/Table'
import { BudgetBalance } from '../usage/BudgetBalance'
import { MonthSpend, useMonthUsage } from '../usage/MonthSpend'
import { findKeyBudgets } from './keyBudgets'
import css from './Keys.module.css'

type Key = Schemas['Key']

/** Returns the columns with the spend of each key's holder and, outside a team's page, the budgets of the key. */
export function useSpendColumns(team?: string): Column<Key>[] {
  const may = usePermissions()
  const usage = useMonthUsage('key', { team })
  const showsBudgets = !team && may('admin:budget:read')
  const budgets = useQuery({ ...wholeList('/v1/budgets'), enabled: showsBudgets })
  const spend: Column<Key> = { name: 'Holder’s spend this month', show: ({ principal }) => <MonthSpend usage={usage} of={principal} /> }
  const budget: Column<Key> = {
    name: 'Budget',
    show: (key) => (budgets.data ? <Budgets all={budgets.data} holder={key} /> : <span className="quiet">{budgets.error?.message ?? 'Loading …'}</span>),
  }
  return [...team || may('usage:read') ? [spend] : [], ...showsBudgets ? [budget] : []]
}

function Budgets({ all, holder }: { all: Schemas['Budget'][]; holder: Key }) {
  const found = findKeyBudgets(all, holder.principal, holder.team)
  if (found.length === 0) return <span className="quiet">None for this key or its team</span>
  return (
    <div className={css.budgets}>
      {found.map(({ budget: { name, scope }, counter }) => (
        <div key={name}><p className="quiet">For {describeScope(scope)}</p><BudgetBalance name={name!} counter={counter} brief /></div>
      ))}
    </div>
  )
}
