import type { Schemas } from '../api/gateway'
import { saveResource, type Seen } from '../api/save'
import { BoundJson, BoundMultiPicker, BoundPicker, BoundSelect } from '../forms/boundInputs'
import type { Draft } from '../forms/draft'
import { ResourceDialog } from '../forms/ResourceDialog'
import { useNameChoices } from '../forms/useChoices'

export const SENDER_LABELS = {
  github: 'GitHub',
  gitlab: 'GitLab',
  jira: 'Jira',
  linear: 'Linear',
  slack: 'Slack',
  stripe: 'Stripe',
  svix: 'Svix',
  standard: 'Standard Webhooks',
  bearer: 'Bearer token',
  custom: 'Another scheme',
}

const draftOf = ({ type, secret, teams, scheme }: Schemas['Hook']): Draft => ({ type, secret, teams, scheme })

interface Props {
  hook?: Schemas['Hook']
  /** The beginning of the names of a team's webhooks and secrets. It is empty outside a team's page. */
  prefix: string
  done: (saved: unknown) => void
}

/** Creates or edits an inbound webhook. */
export function WebhookForm({ hook, prefix, done }: Props) {
  const paramsOf = (name: string) => ({ path: { name: name.startsWith(prefix) ? name : prefix + name } })
  const save = (name: string, draft: Draft, seen: Seen | undefined) =>
    saveResource('/v1/hooks/{name}', { params: paramsOf(name), body: draft as Schemas['HookDefinition'] }, seen)
  return (
    <ResourceDialog
      noun="webhook"
      resource={hook}
      look={hook ? 'quiet' : 'plain'}
      initial={hook ? draftOf(hook) : { type: 'github' }}
      save={save}
      done={done}
    >
      <BoundSelect at="/type" label="Sender" options={SENDER_LABELS} />
      <SecretField prefix={prefix} />
      {!prefix && <TeamsField />}
      <BoundJson
        at="/scheme"
        label="Scheme"
        hint='These fields replace those of the sender, such as {"header": "X-Signature"}.'
      />
    </ResourceDialog>
  )
}

function SecretField({ prefix }: { prefix: string }) {
  const secrets = useNameChoices('/v1/secrets').filter(({ value }) => value.startsWith(prefix))
  return (
    <BoundPicker
      at="/secret"
      label="Signing secret"
      required
      allowCustom={false}
      options={secrets}
      hint="Choose the secret with which the sender signs its requests."
      empty="There are no secrets yet. Store one first."
    />
  )
}

function TeamsField() {
  return (
    <BoundMultiPicker
      at="/teams"
      label="Teams"
      options={useNameChoices('/v1/teams')}
      hint="These teams get the events. Leave it empty for all teams."
    />
  )
}
