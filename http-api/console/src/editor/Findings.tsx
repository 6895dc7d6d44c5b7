import { Check, Warning } from '../ui/icons'
import type { Finding } from '../workflow/check'
import { countOf } from '../ui/quantities'
import type { Path } from '../workflow/tree'
import css from './EditorPage.module.css'

/** Summarises the checks of a draft. Errors prevent publishing, and warnings do not. */
export function Verdict({ errors, warnings }: { errors: number; warnings: number }) {
  if (errors > 0) return <span className={css.verdict} data-bad><Warning size={15} />{countOf(errors, 'error')}</span>
  if (warnings > 0) return <span className={css.verdict} data-warning><Warning size={15} />{countOf(warnings, 'warning')}</span>
  return <span className={css.verdict}><Check size={15} />No errors</span>
}

interface Props { errors: Finding[]; warnings: Finding[]; show: (path: Path | null) => void; repair: () => void }

/** Lists the errors and warnings of a draft. Each leads to its step. */
export function FindingList({ errors, warnings, show, repair }: Props) {
  if (errors.length + warnings.length === 0) return null
  return (
    <ul className={css.findings}>
      {[...errors, ...warnings].map(({ message, path, isRepairable }, index) => (
        <li key={index}>
          <button type="button" data-warning={index >= errors.length || undefined} onClick={() => (isRepairable ? repair() : show(path))}>{message}</button>
        </li>
      ))}
    </ul>
  )
}
