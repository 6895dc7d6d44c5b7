import css from './Evaluations.module.css'

/** `tone` is absent for work that has not ended. */
interface Share { label: string; count: number; tone?: 'good' | 'bad' | 'warning' | 'asks' | 'neutral' }

/** Shows how much of the work has ended, divided by its results. */
export function Progress({ label, shares }: { label: string; shares: Share[] }) {
  const present = shares.filter(({ count }) => count > 0)
  const sum = (all: Share[]) => all.reduce((total, { count }) => total + count, 0)
  return (
    <div className={css.progress}>
      <div role="progressbar" aria-label={label} aria-valuemin={0} aria-valuemax={sum(present)} aria-valuenow={sum(present.filter(({ tone }) => tone))}>
        {present.map((share) => <i key={share.label} data-tone={share.tone} style={{ flexGrow: share.count }} />)}
      </div>
      <ul>{present.map((share) => <li key={share.label}><i data-tone={share.tone} /><b>{share.count.toLocaleString('en')}</b> {share.label}</li>)}</ul>
    </div>
  )
}
