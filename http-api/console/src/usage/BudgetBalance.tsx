import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { read } from '../api/gateway'
import { currentUsage, remainders, sortUsage, type Remainder } from '../operate/budgets'
import { Button } from '../ui/Button'
import { countOf } from '../ui/quantities'
import { moment } from '../ui/time'
import css from './Usage.module.css'

const FIRST_ROWS = 5
const NEARLY_USED = 0.8
const REFRESH_MS = 15_000

/** Shows what is left of a budget in its current period, for each value that it counts separately, or only for `counter`. */
export function BudgetBalance({ name, counter }: { name: string; counter?: string }) {
  const [all, showAll] = useState(false)
  // Every call changes the balance, so the value that another page has loaded is never fresh.
  const { data, error, dataUpdatedAt } = useQuery({ ...read('/v1/budgets/{name}', { path: { name } }), staleTime: 0, refetchInterval: REFRESH_MS })
  if (!data) return <span className="quiet">{error?.message ?? 'Loading …'}</span>
  const { limits, unpricedModels = [] } = data
  if (!limits) return <span className="quiet">No total is limited.</span>
  const usage = sortUsage(currentUsage(data.usage ?? [], dataUpdatedAt), limits).filter(({ value }) => !counter || value === counter)
  const rows = usage.length === 0 ? [undefined] : usage.slice(0, all ? undefined : FIRST_ROWS)
  return (
    <div className={css.balance}>
      {rows.flatMap((row) => remainders(limits, row).map((remainder) => <Meter key={`${row?.value} ${remainder.total}`} owner={counter ? undefined : row?.value} {...remainder} />))}
      {usage.length > FIRST_ROWS && <Button look="quiet" onPress={() => showAll(!all)}>{all ? 'Show fewer' : `Show ${usage.length - FIRST_ROWS} more`}</Button>}
      {usage[0]?.until && <p className="quiet">Next reset: {moment(usage[0].until)}</p>}
      {unpricedModels.length > 0 && <p className={css.unpriced}>Not counted: {countOf(unpricedModels.length, 'model')} without a price ({unpricedModels.join(', ')})</p>}
    </div>
  )
}

function Meter({ owner, left, limit, share }: Remainder & { owner: string | undefined }) {
  return (
    <div>
      {owner && `${owner.replaceAll(',', ', ')}: `}<b>{share === 1 ? 'Nothing' : left}</b> left of {limit}
      <div className={css.meter} data-level={share === 1 ? 'used' : share >= NEARLY_USED ? 'nearly' : undefined} aria-hidden><i style={{ width: `${share * 100}%` }} /></div>
    </div>
  )
}
