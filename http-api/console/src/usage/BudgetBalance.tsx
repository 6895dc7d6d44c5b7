import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { read, type Schemas } from '../api/gateway'
import { currentUsage, remainders, sortUsage, type Remainder } from '../operate/budgets'
import { Button } from '../ui/Button'
import { formatCaller } from '../ui/plainWords'
import { countOf } from '../ui/quantities'
import { moment } from '../ui/time'
import css from './Usage.module.css'

const FIRST_ROWS = 3
const NEARLY_USED = 0.8
const REFRESH_MS = 15_000

/** `counter` selects one of the values that a budget counts separately. `brief` leaves out the time of the next reset, and `unnamed` the values. */
interface Display { counter?: string; brief?: boolean; unnamed?: boolean }

/** Loads a budget and shows what is left of it. */
export function BudgetBalance({ name, ...display }: Display & { name: string }) {
  // Every call changes the balance, so the value that another page has loaded is never fresh.
  const { data, error, dataUpdatedAt } = useQuery({ ...read('/v1/budgets/{name}', { path: { name } }), staleTime: 0, refetchInterval: REFRESH_MS })
  return data ? <Balance budget={data} now={dataUpdatedAt} {...display} /> : <span className="quiet">{error?.message ?? 'Loading …'}</span>
}

/** Shows what is left of a budget in its current period, for each value that it counts separately. */
export function Balance({ budget, now, counter, brief, unnamed }: Display & { budget: Schemas['Budget']; now: number }) {
  const [all, showAll] = useState(false)
  const { limits = {}, unpricedModels = [] } = budget
  const usage = sortUsage(currentUsage(budget.usage ?? [], now), limits).filter(({ value }) => !counter || value === counter)
  const rows = usage.length === 0 ? [undefined] : usage.slice(0, all ? undefined : FIRST_ROWS)
  const allowance = counter === undefined ? undefined : budget.allowances?.[counter]
  const meters = rows.flatMap((row) => remainders(row?.limits ?? (allowance === undefined ? limits : { money: allowance ?? undefined }), row)
    .map((remainder) => <Meter key={`${row?.value} ${remainder.total}`} owner={counter || (unnamed && usage.length < 2) ? undefined : row?.value} {...remainder} />))
  if (meters.length === 0) return <span className="quiet">No total is limited.</span>
  return (
    <div className={css.balance}>
      {meters}
      {usage.length > FIRST_ROWS && <Button look="quiet" onPress={() => showAll(!all)}>{all ? 'Show fewer' : `Show ${usage.length - FIRST_ROWS} more`}</Button>}
      {!brief && usage[0]?.until && <p className="quiet">Next reset: {moment(usage[0].until)}</p>}
      {unpricedModels.length > 0 && <p className={css.unpriced}>Estimated or not counted: {countOf(unpricedModels.length, 'model')} without a price ({unpricedModels.join(', ')})</p>}
    </div>
  )
}

function Meter({ owner, left, limit, share }: Remainder & { owner: string | undefined }) {
  return (
    <div>
      {owner && `${owner.split(',').map(formatCaller).join(', ')}: `}<b>{share === 1 ? 'Nothing' : left}</b> left of {limit}
      <div className={css.meter} data-level={share === 1 ? 'used' : share >= NEARLY_USED ? 'nearly' : undefined} aria-hidden><i style={{ width: `${share * 100}%` }} /></div>
    </div>
  )
}
