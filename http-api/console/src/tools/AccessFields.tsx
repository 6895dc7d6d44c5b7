import { useState } from 'react'
import type { Schemas } from '../api/gateway'
import { valueAt, withValue } from '../forms/draft'
import { MoreFields, SelectInput } from '../forms/inputs'
import { useDraft } from '../forms/ResourceDialog'
import { SecretInput } from './fields'

export interface Access {
  authentication?: Schemas['SharedAuthentication']
  tls?: Schemas['SecretReference']
}

export const SHARED_SCHEMES = {
  bearer: 'Bearer token',
  basic: 'Basic authentication',
  digest: 'Digest authentication',
  oauth2: 'OAuth 2',
  oidc: 'OpenID Connect',
}
const OAUTH_HINT = 'The secret is a JSON object with authority, grant and client.'

/** Chooses the secret of an authentication scheme. */
export function SchemeSecretInput({
  scheme,
  ...input
}: {
  scheme: string
  label?: string
  value: string
  onChange: (secret: string) => void
}) {
  return (
    <SecretInput
      {...input}
      isLogin={['basic', 'digest'].includes(scheme)}
      hint={['oauth2', 'oidc'].includes(scheme) ? OAUTH_HINT : undefined}
    />
  )
}

/** Edits `tls`, and `authentication` unless the form sets that elsewhere. */
export function AccessFields({
  value,
  onChange,
  hasScheme = true,
}: {
  value: Access
  onChange: (value: Access) => void
  hasScheme?: boolean
}) {
  const [scheme = '', reference] = Object.entries(value.authentication ?? {})[0] ?? []
  const secret = reference?.use ?? ''
  const [wasSet] = useState(!!(value.authentication ?? value.tls))
  const setPolicy = (next: string, use: string) =>
    onChange({ ...value, authentication: next === '' ? undefined : { [next]: { use } } })
  return (
    <MoreFields title={hasScheme ? 'OAuth and mutual TLS' : 'Mutual TLS'} open={wasSet}>
      {hasScheme && (
        <SelectInput
          label="Sign in with"
          value={scheme}
          options={{ '': 'None', ...SHARED_SCHEMES }}
          onChange={(next) => setPolicy(next, secret)}
        />
      )}
      {hasScheme && scheme !== '' && (
        <SchemeSecretInput
          label="Sign-in secret"
          scheme={scheme}
          value={secret}
          onChange={(use) => setPolicy(scheme, use)}
        />
      )}
      <SecretInput
        label="Client certificate"
        optional
        value={value.tls?.use ?? ''}
        onChange={(use) => onChange({ ...value, tls: use === '' ? undefined : { use } })}
        hint="The secret holds the certificate and its key in PEM format."
      />
    </MoreFields>
  )
}

/** Edits the same fields of the object at a pointer in the dialog's draft. */
export function BoundAccessFields({ at }: { at: string }) {
  const [draft, setDraft] = useDraft()
  const set = ({ authentication, tls }: Access) =>
    setDraft(withValue(withValue(draft, `${at}/authentication`, authentication), `${at}/tls`, tls))
  return <AccessFields value={(valueAt(draft, at) ?? {}) as Access} onChange={set} />
}
