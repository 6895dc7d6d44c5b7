import type { ReactNode } from 'react'
import { formatWarning } from './fieldError'
import { Check, Stop, Warning } from './icons'
import css from './Notice.module.css'

const ICONS = { warning: Warning, success: Check, failure: Stop }

/** A highlighted message about the page or about the last action. */
export function Notice({ tone = 'warning', children }: { tone?: keyof typeof ICONS; children: ReactNode }) {
  const Icon = ICONS[tone]
  return <div role="status" className={css.notice} data-tone={tone}><Icon size={18} aria-hidden /><div>{children}</div></div>
}

/** Shows the `warnings` in the response to a save, if it has any. */
export function SaveWarnings({ saved }: { saved: unknown }) {
  const { name, warnings = [] } = (saved ?? {}) as { name?: string; warnings?: { pointer: string; message: string }[] }
  if (warnings.length === 0) return null
  return (
    <Notice>
      <p>{name ? <b>{name}</b> : 'The change'} was saved with warnings:</p>
      <ul>{warnings.map((warning) => <li key={warning.pointer + warning.message}>{formatWarning(warning)}</li>)}</ul>
    </Notice>
  )
}
