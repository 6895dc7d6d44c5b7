import type { CSSProperties, ReactNode } from 'react'
import type { Schemas } from '../api/gateway'
import css from './Evaluations.module.css'
import { percent } from './report'

/** Draws a share as a dot and its 95% interval as a band, on a scale from 0 to 100%. The text beside it has the same figures. */
export function RateBar({ rate: { rate, low, high }, required, compact }: { rate: Schemas['PassRate']; required?: number | undefined; compact?: boolean }) {
  return (
    <span className={css.rate} data-compact={compact || undefined}>
      <span className={css.scale} aria-hidden style={{ '--rate': rate, '--low': low, '--high': high, '--required': required } as CSSProperties}>
        <i />{required !== undefined && <u />}<b />
      </span>
      <span><b>{percent(rate)}</b> <span className="quiet">(<span className="hidden">interval </span>{percent(low)} to {percent(high)})</span></span>
    </span>
  )
}

export interface RateRow { key: string; name: ReactNode; count?: string; rate: Schemas['PassRate'] | undefined; required?: number }

/** A chart of shares with their intervals, one in each row. */
export function RateChart({ label, rows }: { label: string; rows: RateRow[] }) {
  return (
    <ul className={css.chart} aria-label={label}>
      <li aria-hidden><span className={css.rate}><span className={css.axis}><span>0%</span><span>50%</span><span>100%</span></span></span></li>
      {rows.map(({ key, name, count, rate, required }) => (
        <li key={key}>
          <span>{name} <span className="quiet nowrap">{count}</span></span>
          {rate ? <RateBar rate={rate} required={required} /> : <span className="quiet">No result</span>}
        </li>
      ))}
    </ul>
  )
}
