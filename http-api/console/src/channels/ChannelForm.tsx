import type { Schemas } from '../api/gateway'
import { saveResource, type Seen } from '../api/save'
import { BoundCheck, BoundList, BoundMultiPicker, BoundNumber, BoundPicker, BoundSelect, BoundText } from '../forms/boundInputs'
import { definitionOf, valueAt, type Draft } from '../forms/draft'
import { FieldRow } from '../forms/inputs'
import { BoundMoreFields, ResourceDialog, useDraft } from '../forms/ResourceDialog'
import { useNameChoices, useRoleChoices, useUserChoices } from '../forms/useChoices'
import { ownedName } from '../teams/team'
import { BoundAccessFields } from '../tools/AccessFields'
import { KIND_LABELS, withKind, type ChannelKind } from './kinds'

const SECURITY = { '': 'Default (STARTTLS)', starttls: 'STARTTLS', tls: 'TLS', none: 'None' }

const save = (name: string, draft: Draft, seen: Seen | undefined) =>
  saveResource('/v1/channels/{name}', { params: { path: { name } }, body: { config: {}, ...draft } as Schemas['ChannelDefinition'] }, seen)

/** Creates or edits a notification channel. A new one belongs to `team`, if that is given. */
export function ChannelForm({ channel, team, done }: { channel?: Schemas['Channel']; team?: string; done: (saved: unknown) => void }) {
  const initial = channel ? definitionOf(channel) : withKind({ team }, 'slack')
  return (
    <ResourceDialog noun="channel" resource={channel} look={team ? 'plain' : undefined} initial={initial} done={done}
      save={(name, draft, seen) => save(ownedName(team, name), draft, seen)}><ChannelFields /></ResourceDialog>
  )
}

function ChannelFields() {
  const [draft, setDraft] = useDraft()
  const kind = draft.kind as ChannelKind
  const usesOAuth = valueAt(draft, '/config/oauth') !== undefined
  const users = useUserChoices()
  const roles = useRoleChoices()
  const addressLabel = kind === 'slack' ? 'Slack user ID' : kind === 'email' ? 'Email address' : null
  return (
    <>
      <BoundSelect at="/kind" label="Type" options={KIND_LABELS} onChange={(next) => setDraft(withKind(draft, next))} />
      <Settings key={kind} kind={kind} needsPassword={valueAt(draft, '/config/username') !== undefined && !usesOAuth} usesOAuth={usesOAuth} />
      <BoundCheck at="/config/showUserRequest" label="Quote the user’s request in each message" />
      <h3>People who can decide</h3>
      <p className="quiet">
        {addressLabel ? 'Each person decides as the user and with the roles that you choose here.' : 'Everybody who sees a message gets the same link, so it decides as one user.'}
      </p>
      <BoundList at="/people" noun="person" initial={{}} min={kind === 'email' ? 1 : 0} max={addressLabel ? 100 : 1}>
        {(at) => <>
          <FieldRow>
            {addressLabel && <BoundText at={`${at}/address`} label={addressLabel} required placeholder={kind === 'slack' ? 'U012AB3CD' : undefined} />}
            <BoundPicker at={`${at}/principal`} label="Decides as" required options={users} hint="A user, such as user:ada." />
          </FieldRow>
          <BoundMultiPicker at={`${at}/roles`} label="Roles" options={roles} />
        </>}
      </BoundList>
    </>
  )
}

function Settings({ kind, needsPassword, usesOAuth }: { kind: ChannelKind; needsPassword: boolean; usesOAuth: boolean }) {
  switch (kind) {
    case 'slack': return <>
      <BoundText at="/config/channel" label="Slack channel" required placeholder="#approvals" />
      <SecretInput at="/config/token" label="Bot token" holds="the token of a Slack app with the scope chat:write" />
      <BoundMoreFields title="Workspace and API address">
        <BoundText at="/config/team" label="Workspace ID" />
        <BoundText at="/config/baseUrl" label="API address" />
      </BoundMoreFields>
    </>
    case 'teams': return <SecretInput at="/config/url" label="Webhook URL" holds="the URL of a Teams Workflows webhook" />
    case 'email': return <>
      <FieldRow>
        <BoundText at="/config/host" label="SMTP server" required placeholder="smtp.example.com" />
        <BoundText at="/config/from" label="Sender address" required />
      </FieldRow>
      <FieldRow>
        <BoundNumber at="/config/port" label="Port" min={1} max={65_535} hint="The default is 587." />
        <BoundSelect at="/config/security" label="Encryption" options={SECURITY} />
      </FieldRow>
      <BoundText at="/config/username" label="User name" />
      <SecretInput at="/config/password" label="Password" holds="the password of that user" required={needsPassword} />
      <BoundMoreFields title="OAuth instead of a password">
        <BoundText at="/config/oauth/tokenUrl" label="Token URL" required={usesOAuth} placeholder="https://login.microsoftonline.com/TENANT/oauth2/v2.0/token" />
        <FieldRow>
          <BoundText at="/config/oauth/clientId" label="Client ID" required={usesOAuth} />
          <BoundText at="/config/oauth/scope" label="Scope" placeholder="https://outlook.office365.com/.default" />
        </FieldRow>
        <SecretInput at="/config/oauth/clientSecret" label="Client secret" holds="the secret of that client" required={usesOAuth} />
        <SecretInput at="/config/oauth/refreshToken" label="Refresh token" holds="a person’s refresh token, if the issuer needs one" required={false} />
      </BoundMoreFields>
    </>
    case 'webhook': return <>
      <BoundText at="/config/url" label="URL" required placeholder="https://ops.example.com/approvals" />
      <SecretInput at="/config/secret" label="Signing secret" holds="the key that signs each request" />
      <BoundAccessFields at="/config" />
    </>
  }
}

/** Only listed secrets can be chosen, so that a password typed here by mistake is never stored as a name. */
function SecretInput({ at, label, holds, required = true }: { at: string; label: string; holds: string; required?: boolean }) {
  return (
    <BoundPicker at={at} label={label} required={required} allowCustom={false} options={useNameChoices('/v1/secrets')}
      hint={`Choose the secret that holds ${holds}.`} empty="There are no secrets yet. Add one on the Secrets page." />
  )
}
