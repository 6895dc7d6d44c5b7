import { useQuery } from '@tanstack/react-query'
import { useState, type FormEvent } from 'react'
import { Input, Label, TextField } from 'react-aria-components'
import { isUnder, PREFIX } from '../api/prefix'
import { ExternalLink, Button } from '../ui/Button'
import { Logo } from '../ui/Logo'
import css from './SignInPage.module.css'

interface SignInMethods { key: boolean; oidc: { name: string; label: string; start: string }[] }

/** Returns the page to open after sign-in. Addresses outside the console are ignored to prevent an open redirect. */
const target = () => {
  const to = new URLSearchParams(location.search).get('to') ?? '/'
  const url = new URL(to, location.origin)
  return url.origin === location.origin && isUnder(url.pathname) && !url.pathname.startsWith('//') ? url.pathname + url.search : `${PREFIX}/`
}

export default function SignInPage() {
  const { data: ways } = useQuery({ queryKey: ['/v1/session/ways'], queryFn: async () => (await fetch(`${PREFIX}/v1/session/ways`)).json() as Promise<SignInMethods> })
  const [key, setKey] = useState('')
  const [fault, setFault] = useState('')
  async function enter(event: FormEvent) {
    event.preventDefault()
    const answer = await fetch(`${PREFIX}/v1/session`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ key: key.trim() }) }).catch(() => null)
    if (answer?.ok) return location.replace(target())
    setFault(!answer ? 'The gateway is not responding. Try again.' : answer.status === 401 ? 'This API key is not valid.' : `Sign-in failed with HTTP status ${answer.status}.`)
  }
  const others = ways?.oidc ?? []
  const form = (
    <form onSubmit={(event) => void enter(event)}>
      <TextField type="password" value={key} onChange={(next) => { setKey(next); setFault('') }} isInvalid={fault !== ''} validationBehavior="aria"><Label>API key</Label><Input autoComplete="current-password" /></TextField>
      {fault && <p role="alert" className={css.fault}>{fault}</p>}
      <Button type="submit" look={others.length === 0 ? 'main' : 'plain'}>Sign in</Button>
      <p className="quiet">
        Is this your first visit? The administrator's key is in the file <code>admin.key</code> in the gateway's data directory,
        which is <code>.signalbox</code> in a checkout and <code>~/.signalbox</code> for an installed archive.
        On a server, it is the value of <code>SIGNALBOX_ADMIN_KEY</code>.
      </p>
    </form>
  )
  return (
    <main className={css.page}>
      <Diagram />
      <div className={css.board}>
        <Logo size={44} />
        <h1>Signalbox</h1>
        {others.map(({ name, label, start }) => <ExternalLink key={name} look="main" href={`${start}&to=${encodeURIComponent(target().slice(PREFIX.length))}`}>{label}</ExternalLink>)}
        {others.length === 0 ? form : ways?.key && <details><summary>Use an API key instead</summary>{form}</details>}
      </div>
    </main>
  )
}

/** The decorative track diagram behind the sign-in form. */
function Diagram() {
  return (
    <svg className={css.diagram} viewBox="-720 -450 1440 900" preserveAspectRatio="xMidYMid slice" aria-hidden>
      <g>
        <path d="M-900-258H900M-900-162H900M-900-66H900M-900 126H900M-900 222H900M-900 318H900" />
        <path d="M-660-258l96 96M-420-162l96 96M380-66l96-96M560-162l96-96M-520 222l96 96M300 126l96 96M520 222l96 96M-640 126l96 96" />
      </g>
      <path className={css.set} d="M-900-162H-610L-418 30H900" />
      <g className={css.signals}>
        {[[-660, -162], [-340, 30], [330, 30], [600, 30]].map(([x, y]) => <circle key={x} cx={x} cy={y} r="8" />)}
      </g>
    </svg>
  )
}
