import { useMutation, useQuery } from '@tanstack/react-query'
import { ApiError, gateway, read, signIn, unwrap } from '../api/gateway'
import { useViewer } from '../api/viewer'
import { Button } from '../ui/Button'
import { Notice } from '../ui/Notice'
import { Page } from '../ui/Shell'
import css from './TerminalLoginPage.module.css'

const TITLE = 'Sign in an MCP client'

/** The page at which a person allows an MCP client to act as them. */
export default function ClientConsentPage() {
  const query = { request: new URLSearchParams(location.search).get('request') ?? '' }
  const { principal } = useViewer()
  const { data: client, error } = useQuery({ ...read('/v1/me/authorization', { query }), retry: false, staleTime: 'static', throwOnError: false })
  const allow = useMutation({
    mutationFn: () => unwrap(gateway.POST('/v1/me/authorization', { params: { query } })),
    onSuccess: (answer) => location.replace(answer.location),
  })

  if (!client) {
    return (
      <Page title={TITLE}>
        <div className={css.form}>
          {error ? <p role="alert">{error.message}</p> : <p className="quiet">Loading …</p>}
          {error instanceof ApiError && error.problem.status === 409 && <div><Button look="main" onPress={signIn}>Sign in with SSO</Button></div>}
        </div>
      </Page>
    )
  }

  return (
    <Page title={TITLE}>
      <div className={css.form}>
        <p><strong><bdi>{client.name}</bdi></strong> asks to act as <strong>{principal}</strong> at <code>{client.resource}</code>. It could call your tools there, with the accounts that you have connected.</p>
        <p>{client.publisher ? <>The name was published by <strong>{client.publisher}</strong>.</> : 'The client chose this name itself, and the gateway cannot verify it.'}</p>
        <Notice>
          <p>Access goes to {client.local ? 'a program on this computer, at' : 'the website'} <strong>{client.redirectHost}</strong>.{client.local && ' Any program there can use this name.'}</p>
          <p>Allow it only if you have just connected this client yourself. If somebody sent you this link, deny it.</p>
        </Notice>
        <p className="quiet">You can sign the client out on the page “Your account”.</p>
        {allow.error && <p role="alert">{allow.error.message}</p>}
        <div>
          <Button look="main" isDisabled={allow.isPending || allow.isSuccess} onPress={() => allow.mutate()}>Allow</Button>
          <Button onPress={() => location.replace(client.denyUrl)}>Deny</Button>
        </div>
      </div>
    </Page>
  )
}
