import { useState } from 'react'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { PREFIX } from '../api/prefix'
import { DialogButton, DialogForm } from '../forms/dialogs'
import { TextInput } from '../forms/inputs'
import { ExternalLink } from '../ui/Button'

export type Connection = Schemas['Connection']

export const needsConsent = ({ state, missingScopes }: Connection): boolean => state !== 'connected' || !!missingScopes?.length

/** Starts the consent at the server, or asks for a personal token. */
export function ConnectButton({ connection }: { connection: Connection }) {
  const { server, method, state } = connection
  if (!method) return null
  const look = needsConsent(connection) ? 'main' : 'quiet'
  return method === 'token'
    ? <DialogButton button={state === 'missing' ? 'Add token …' : 'Replace token …'} look={look}><TokenForm server={server} /></DialogButton>
    : <ExternalLink look={look} href={`${PREFIX}/connect/${encodeURIComponent(server)}`}>{state === 'missing' ? 'Connect' : 'Connect again'}</ExternalLink>
}

function TokenForm({ server }: { server: string }) {
  const [token, setToken] = useState('')
  const body = { token: token.trim() }
  return (
    <DialogForm title={`Your token for ${server}`} act="Save token" send={() => unwrap(gateway.PUT('/v1/me/connections/{server}', { params: { path: { server } }, body }))}>
      <TextInput label="Token" kind="secret" value={token} onChange={setToken} hint="The token is encrypted and is never shown again. It is not checked until a call uses it. Replacing a working token ends its loans." />
    </DialogForm>
  )
}
