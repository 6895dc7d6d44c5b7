import { useEffect, useRef } from 'react'
import type { Schemas } from '../api/gateway'
import { CopyButton } from '../ui/CopyButton'
import { Notice } from '../ui/Notice'
import css from './Keys.module.css'

/** A key that was just created or rotated. `models` is known if the key was created for a team. */
export type IssuedKey = Schemas['Key'] & { secret?: string; models?: string[] }

/** Shows the secret of a new key, which the gateway returns only once. */
export function NewKey({ issued: { principal, secret = '', notice } }: { issued: IssuedKey }) {
  const element = useRef<HTMLDivElement>(null)
  useEffect(() => { if (secret) element.current?.scrollIntoView({ block: 'nearest' }) }, [secret])
  return (
    <div ref={element} className={css.parts}>
      <p role="status">Copy the key of <b>{principal}</b> now. It is not stored and cannot be shown again.</p>
      <div className={css.secret}><code>{secret}</code><CopyButton text={secret} label="Copy key" look="main" /></div>
      {notice && <Notice>{notice}</Notice>}
    </div>
  )
}
