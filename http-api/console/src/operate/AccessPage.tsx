import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { gateway, read, unwrap, type Schemas } from '../api/gateway'
import { name } from '../pages/decision'
import { FormDialog, splitList } from '../ui/Form'
import { Page } from '../ui/Shell'
import { Card, Table } from '../ui/Table'
import { moment } from '../ui/time'
import { describeKeyAccess, describeMemberDefaultLoss, formatPermission } from './keyAccess'
import { usePages } from './usePages'

type Permission = Schemas['Permission']
const parsePermission = (line: string): Permission => { const [permission, namespace] = line.split(' in '); return namespace ? { permission: permission!, namespace } : line }

export default function AccessPage() {
  const roles = usePages(['/v1/roles'], (cursor, signal) => unwrap(gateway.GET('/v1/roles', { params: { query: { cursor } }, signal })))
  const keys = usePages(['/v1/keys'], (_, signal) => unwrap(gateway.GET('/v1/keys', { signal })))
  const [secret, show] = useState('')
  const [notice, setNotice] = useState('')
  const made = (answer: unknown) => { const key = answer as { secret?: string; notice?: string }; show(key.secret ?? ''); setNotice(key.notice ?? '') }
  const keep = ({ name: role, permissions, members, description }: Record<string, string>) => unwrap(gateway.PUT('/v1/roles/{name}', { params: { path: { name: role! } }, body: { description, permissions: splitList(permissions!).map(parsePermission), members: splitList(members!) } }))
  const fields = (role?: Schemas['Role']) => [
    { name: 'description', value: role?.description ?? '' }, { name: 'permissions', needed: true, lines: 5, hint: 'One per line, for example run:start or tool:jira.*:call in billing', value: (role?.grants ?? role?.permissions ?? []).map(formatPermission).join('\n') },
    { name: 'members', lines: 3, hint: 'For example, user:carol', value: (role?.members ?? []).join('\n') },
  ]
  return (
    <Page title="Roles and API keys">
      {secret && <Card title="New API key" lead="Copy the key now. It is not stored and cannot be shown again."><p><code>{secret}</code></p>{notice && <p>{notice}</p>}</Card>}
      <Card title="Roles" actions={<FormDialog button="New role …" title="New role" act="Save" look="plain" fields={[{ name: 'name', needed: true }, ...fields()]} send={keep} />}>
        <Table label="Roles" rows={roles.rows} of={({ name: role }) => role!} more={roles.more} empty={roles.ready ? 'No roles yet. The admin key has all permissions. Select “New role” to create one.' : '…'} columns={[
          { name: 'Role', show: ({ name: role, description }) => <><span className="nowrap">{role}</span>{description && <p className="quiet">{description}</p>}</> },
          { name: 'Permissions', show: ({ grants, permissions, notice: explanation }) => <>{(grants ?? permissions ?? []).map(formatPermission).join(', ')}{explanation && <p className="quiet">{explanation}</p>}</> },
          { name: 'Members', show: ({ members }) => (members?.length ? members.map(name).join(', ') : <span className="quiet">Assigned by API key or SSO</span>) },
          { name: 'Actions', acts: true, show: (role) => <>
            <FormDialog button="Edit …" title={`Edit ${role.name}`} act="Save" fields={fields(role)} send={(filled) => keep({ ...filled, name: role.name! })} />
            <FormDialog button="Delete …" title={`Delete ${role.name}?`} act="Delete" stop fields={[{ name: 'confirm', label: 'If the deletion gives somebody more rights', value: 'Refuse and explain', options: ['Refuse and explain', 'Delete anyway'] }]}
              send={({ confirm }) => unwrap(gateway.DELETE('/v1/roles/{name}', { params: { path: { name: role.name! }, query: confirm === 'Delete anyway' ? { confirm: true } : {} } }))} />
          </> },
        ]} />
      </Card>
      <MemberDefault keys={keys.rows} />
      <Card title="API keys" actions={<FormDialog button="New key …" title="New API key" act="Create key" look="plain" done={made} fields={[{ name: 'principal', label: 'Principal', needed: true, hint: 'For example, user:carol or service:billing' }, { name: 'roles', hint: 'Separate the names with commas' }, { name: 'days', label: 'Expires after (days)' }]}
        send={({ principal, roles: given, days }) => unwrap(gateway.POST('/v1/keys', { body: { principal: principal!, roles: splitList(given!), ...(Number(days) > 0 && { expires: new Date(Date.now() + Number(days) * 86_400_000).toISOString() }) } }))} />}>
        <Table label="API keys" rows={keys.rows} of={({ id }) => id} empty={keys.ready ? 'No API keys yet. Select “New key” to create one.' : '…'} columns={[
          { name: 'Principal', show: ({ principal }) => <span className="nowrap">{principal}</span> },
          { name: 'Roles', show: (key) => <>{key.roles.join(', ')}{describeKeyAccess(key).map((line) => <p key={line} className="quiet">{line}</p>)}</> },
          { name: 'Created', show: ({ createdAt }) => moment(createdAt) },
          { name: 'Expires', show: ({ expires }) => (expires ? moment(expires) : 'Never') },
          { name: 'Actions', acts: true, show: ({ id, principal }) => <>
            <FormDialog button="Rotate …" title={`Rotate the key of ${principal}?`} act="Rotate key" done={made} fields={[]} send={() => unwrap(gateway.POST('/v1/keys/{id}/rotate', { params: { path: { id } }, body: {} }))}><p>The old secret expires after one hour.</p></FormDialog>
            <FormDialog button="Revoke …" title={`Revoke the key of ${principal}?`} act="Revoke key" stop fields={[]} send={() => unwrap(gateway.DELETE('/v1/keys/{id}', { params: { path: { id } } }))} />
          </> },
        ]} />
      </Card>
    </Page>
  )
}

/** Shows and switches whether keys hold the role member by default. */
function MemberDefault({ keys }: { keys: Schemas['Key'][] }) {
  const on = useQuery(read('/v1/access-settings')).data?.memberDefault
  if (on === undefined) return null
  const act = on ? 'Switch off' : 'Switch on'
  return (
    <Card title="Member default" actions={
      <FormDialog button={`${act} …`} title={`${act} the member default?`} act={act} look="plain" stop fields={[]} send={() => unwrap(gateway.PUT('/v1/access-settings', { body: { memberDefault: !on } }))}>
        <p>{on ? describeMemberDefaultLoss(keys) : 'Keys without an exclusive role can then do everything except administration, within their scopes.'}</p>
      </FormDialog>}>
      <p>{on ? 'On. Every key holds the role member, unless it has an exclusive role.' : 'Off. A key has only the permissions of its roles.'} If you define a role named member, it applies to every key in either case.</p>
    </Card>
  )
}
