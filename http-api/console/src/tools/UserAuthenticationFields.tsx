import { useState } from 'react'
import type { Schemas } from '../api/gateway'
import { SelectInput, TextInput } from '../forms/inputs'
import { SecretInput } from './fields'

type UserAuthentication = Schemas['UserAuthentication']

const METHODS = {
  oauth: 'Each person consents at the service (OAuth)',
  token: 'Each person stores a personal token',
  exchange: 'The identity provider exchanges a token',
  'id-jag': 'The identity provider grants access (ID-JAG)',
  assertion: 'The gateway signs the person’s name',
}

const reference = (use: string) => (use === '' ? undefined : { use })

/** Edits `authentication.user`. It keeps the fields that it does not show, unless the method changes. */
export function UserAuthenticationFields({ value, onChange }: { value: UserAuthentication; onChange: (value: UserAuthentication) => void }) {
  const { method, scopes = [], client, provider } = value
  const [scopeText, setScopeText] = useState(scopes.join(' '))
  const set = (change: Partial<UserAuthentication>) => onChange({ ...value, ...change })
  return (
    <>
      <SelectInput label="Method" value={method} options={METHODS} onChange={(next) => onChange({ method: next, scopes: value.scopes })} />
      {method !== 'token' && (
        <TextInput label="Scopes" optional value={scopeText} hint="Separate them with spaces."
          onChange={(text) => { setScopeText(text); set({ scopes: text.split(' ').filter(Boolean) }) }} />
      )}
      {(method === 'oauth' || method === 'id-jag') && (
        <SecretInput label="OAuth client" optional={method === 'oauth'} value={client?.use ?? ''} onChange={(use) => set({ client: reference(use) })}
          hint="The secret is a JSON object with the id and the secret of a client that you registered at the service." />
      )}
      {(method === 'exchange' || method === 'id-jag') && (
        <>
          <TextInput label="Identity provider" value={provider?.issuer ?? ''} placeholder="https://login.example.com" onChange={(issuer) => set({ provider: { ...provider, issuer } })} />
          <SecretInput label="Client at the identity provider" value={provider?.client?.use ?? ''} onChange={(use) => set({ provider: { ...provider, client: reference(use) } })} />
        </>
      )}
    </>
  )
}
