import { useMutation, useQuery } from '@tanstack/react-query'
import { useState, type FormEvent } from 'react'
import { Input, Label, TextField } from 'react-aria-components'
import { gateway, read, unwrap } from '../api/gateway'
import { Button, ButtonLink } from '../ui/Button'
import { Page } from '../ui/Shell'
import css from './TerminalLoginPage.module.css'

/** The page at which a person confirms the code that `signalbox login` shows. */
export default function TerminalLoginPage() {
  const [code, setCode] = useState(new URLSearchParams(location.search).get('code') ?? '')
  const [typed, setTyped] = useState(code)
  const me = useQuery(read('/v1/me')).data
  // A code can be read only until it is confirmed, and each wrong one counts towards a limit.
  const login = useQuery({ queryKey: ['login', code], queryFn: () => unwrap(gateway.GET('/v1/me/logins/{code}', { params: { path: { code } } })), enabled: code !== '', retry: false, staleTime: 'static', throwOnError: false })
  const confirm = useMutation({ mutationFn: (team?: string) => unwrap(gateway.POST('/v1/me/logins/{code}', { params: { path: { code } }, body: team ? { team } : {} })) })

  if (confirm.data) return <Page title="Your terminal is signed in" lead={`It now has the key “${confirm.data.name}”. You can close this page.`}>{null}</Page>

  if (!login.data) {
    const submit = (event: FormEvent) => { event.preventDefault(); setCode(typed.trim()) }
    return (
      <Page title="Sign in a terminal" lead="Enter the code that signalbox login shows in your terminal.">
        <form className={css.form} onSubmit={submit}>
          <TextField value={typed} onChange={setTyped}><Label>Code</Label><Input autoComplete="off" autoCapitalize="characters" spellCheck={false} /></TextField>
          {login.error && <p role="alert">{login.error.message}</p>}
          <div><Button type="submit" look="main">Continue</Button></div>
        </form>
      </Page>
    )
  }

  const teams = login.data.team ? [login.data.team] : me?.teams?.map(({ name }) => name) ?? []
  return (
    <Page title="Sign in a terminal" lead={`The terminal gets a personal key and can act as ${me?.principal ?? 'you'}.`}>
      <div className={css.form}>
        <p className={css.code}>{login.data.code}</p>
        <p>Confirm only if you started <code>signalbox login</code> yourself and your terminal shows this code. If somebody sent you this link, cancel.</p>
        <p className="quiet">The request came from {login.data.address}. The key will be named “{login.data.name}”.</p>
        {confirm.error && <p role="alert">{confirm.error.message}</p>}
        <div>
          {(teams.length > 0 ? teams : [undefined]).map((team) => (
            <Button key={team ?? ''} look="main" isDisabled={!me || confirm.isPending} onPress={() => confirm.mutate(team)}>{team ? `Confirm for the team ${team}` : 'Confirm'}</Button>
          ))}
          <ButtonLink href="/">Cancel</ButtonLink>
        </div>
      </div>
    </Page>
  )
}
