import { useMemo } from 'react'
import { diff, hunks } from '../workflow/diff'
import css from './Diff.module.css'

/** Shows the lines that differ between two texts. */
export function Diff({ before, after }: { before: string; after: string }) {
  const lines = useMemo(() => hunks(diff(before, after)), [before, after])
  return (
    // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- what scrolls has to be reached by keyboard
    <div className={css.diff} tabIndex={0} role="region" aria-label="Changes">
      {lines.map((line, i) => line
        ? <div key={i} data-sign={line.sign}><span>{line.now ?? line.old}</span><b>{line.sign}</b><code>{line.text || ' '}</code></div>
        : <hr key={i} />)}
    </div>
  )
}

/** Lists the changes in words. */
export function ChangeList({ changes }: { changes: string[] }) {
  return <ul className={css.changes}>{changes.map((label) => <li key={label}>{label}</li>)}</ul>
}
