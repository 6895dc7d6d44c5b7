import { useQuery, useSuspenseQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { Label, Text, TextArea, TextField } from 'react-aria-components'
import type { Schemas } from '../api/gateway'
import { wholeList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { deleteResource, saveResource, useSeen, type Seen } from '../api/save'
import { DialogButton, DialogForm } from '../forms/dialogs'
import { CheckInput, TextInput } from '../forms/inputs'
import { DeleteDialog, describeUsers, references } from '../ui/DeleteDialog'
import { parseName, splitList } from '../ui/formValues'
import { Notice, SaveWarnings } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { Page } from '../ui/Shell'
import { Card, Table } from '../ui/Table'
import { moment } from '../ui/time'
import { useLongList } from '../ui/useLongList'
import { joinWords } from '../workflow/names'
import { ReservationList } from './ReservationList'

type Secret = Schemas['Secret']

/** Each row asks the gateway for the users of its secret. */
const ROWS_PER_PAGE = 20

export default function SecretsPage() {
  const may = usePermissions()
  return (
    <Page title="Secrets" lead="Providers, tools and MCP servers refer to credentials by name. A value is encrypted and is never shown again.">
      <SecretList mayWrite={may('admin:secret:write')} />
      {may('admin:reservation:read') && <ReservationList mayWrite={may('admin:reservation:write')} />}
    </Page>
  )
}

/** Lists all secrets, or those of one team. */
export function SecretList({ team, mayWrite }: { team?: string; mayWrite: boolean }) {
  const prefix = team ? `team-${team}--` : ''
  const secrets = useSuspenseQuery(wholeList('/v1/secrets')).data.filter(({ name }) => name.startsWith(prefix))
  const [saved, setSaved] = useState<Secret>()
  const { search, rows, more } = useLongList(secrets, 'Search secrets', ({ name }) => name, ROWS_PER_PAGE)
  const remove = (name: string) => (seen: Seen, confirm: boolean) => deleteResource('/v1/secrets/{name}', { params: { path: { name }, query: { confirm } } }, seen)
  return (
    <>
      {saved && <Notice tone="success">The value of <b>{saved.name}</b> is saved.</Notice>}
      <SaveWarnings saved={saved} />
      <Card title={countOf(secrets.length, 'secret')} lead={team && 'The team’s members can use these in its tools and workflows.'}
        actions={mayWrite && <DialogButton button="New secret …" look={team ? 'plain' : 'main'}><SecretForm prefix={prefix} done={setSaved} /></DialogButton>}>
        {search}
        <Table label="Secrets" rows={rows} of={({ name, source }) => `${source} ${name}`} empty={search ? 'No secret matches this search.' : 'No secrets yet. Select “New secret” to store one.'}
          more={more} columns={[
            { name: 'Name', show: ({ name, shadowed }) => <>{name}{shadowed && <p className="quiet">Unused, because the settings define this name</p>}</> },
            { name: 'Last set', show: ({ createdAt }) => (createdAt ? moment(createdAt) : <span className="quiet">In the gateway's settings</span>) },
            { name: 'Sent only to', wraps: true, show: ({ origins = [] }) => origins.join(', ') || <span className="quiet">Any address</span> },
            ...(team ? [] : [{ name: 'Used by', show: ({ name }: Secret) => <UsedBy name={name} /> }]),
            { name: 'Actions', acts: true, show: (secret) => mayWrite && secret.source === 'api' && <>
              <DialogButton button="Replace …"><SecretForm existing={secret} done={setSaved} /></DialogButton>
              <DeleteDialog kind="secret" name={secret.name} resource={secret} remove={remove(secret.name)} done={() => setSaved(undefined)}><p>The value cannot be restored.</p></DeleteDialog>
            </> },
          ]} />
      </Card>
    </>
  )
}

function UsedBy({ name }: { name: string }) {
  const { data, error } = useQuery(references('secret', name))
  const users = data ? describeUsers(data) : []
  return users.length > 0 ? joinWords(users) : <span className="quiet">{error?.message ?? (data ? 'Nothing' : 'Loading …')}</span>
}

function SecretForm({ existing: shown, prefix = '', done }: { existing?: Secret; prefix?: string; done: (saved: Secret) => void }) {
  const existing = useSeen(shown)
  const [typedName, setName] = useState(prefix)
  const [value, setValue] = useState('')
  const [origins, setOrigins] = useState(existing?.origins?.join(', ') ?? '')
  const [multiline, setMultiline] = useState(false)

  async function save() {
    const name = existing?.name ?? parseName('Name', typedName)
    return saveResource('/v1/secrets/{name}', { params: { path: { name } }, body: { value, origins: splitList(origins) } }, existing)
  }

  return (
    <DialogForm title={existing ? `Replace ${existing.name}` : 'New secret'} send={save} done={done}>
      {existing ? <p>The previous value is destroyed.</p> : <TextInput label="Name" value={typedName} onChange={setName} hint={`Letters, digits, hyphens and underscores${prefix && `, beginning with ${prefix}`}`} />}
      {multiline ? (
        <TextField value={value} onChange={setValue} autoComplete="off">
          <Label>Value</Label>
          <TextArea rows={6} spellCheck={false} />
          <Text slot="description" className="quiet">It is visible while you type.</Text>
        </TextField>
      ) : <TextInput label="Value" kind="secret" value={value} onChange={setValue} />}
      <CheckInput checked={multiline} onChange={setMultiline}>It has several lines, such as a private key</CheckInput>
      <TextInput label="Allowed origins" optional value={origins} onChange={setOrigins} placeholder="https://api.example.com"
        hint="The gateway sends the secret only to these origins. Separate them with commas." />
    </DialogForm>
  )
}
