import { useQuery, useSuspenseQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { gateway, read, unwrap, type Schemas } from '../api/gateway'
import { useList, wholeList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { ClientSnippets } from '../keys/ClientSnippets'
import { DeleteRole } from '../keys/DeleteRole'
import { KeyForm } from '../keys/KeyForm'
import { NewKey, type IssuedKey } from '../keys/NewKey'
import { RoleForm } from '../keys/RoleForm'
import { TeamKeyForm } from '../keys/TeamKeyForm'
import { useSpendColumns } from '../keys/useSpendColumns'
import { name } from '../pages/decision'
import { Button } from '../ui/Button'
import { DialogButton, MoreFields } from '../ui/DialogForm'
import { FormDialog } from '../ui/Form'
import { SaveWarnings } from '../ui/Notice'
import { Page } from '../ui/Shell'
import { Card, Table } from '../ui/Table'
import { moment } from '../ui/time'
import { describeKeyAccess, describeMemberDefaultLoss, describeModels, formatPermission } from './keyAccess'
import { usePages } from './usePages'

type Key = Schemas['Key']

const KEYS_PER_PAGE = 50

export default function AccessPage() {
  const keys = useSuspenseQuery(wholeList('/v1/keys')).data
  const may = usePermissions()
  const [issued, setIssued] = useState<IssuedKey>()
  return (
    <Page title="Keys and roles" actions={may('admin:key:write') && <>
      <DialogButton button="New key for a team …" look="main"><TeamKeyForm done={setIssued} /></DialogButton>
      <DialogButton button="New key …" look="plain"><KeyForm done={setIssued} /></DialogButton>
    </>}>
      {issued && (
        <Card key={issued.id} title="New API key" actions={<Button look="quiet" onPress={() => setIssued(undefined)}>Hide</Button>}>
          <NewKey issued={issued} />
          <MoreFields title="Use it in a client" open={!!issued.models}><ClientSnippets secret={issued.secret} models={issued.models} /></MoreFields>
        </Card>
      )}
      <Keys keys={keys} onRotated={setIssued} />
      {may('admin:role:read') && <><Roles keys={keys} /><MemberDefault keys={keys} /></>}
    </Page>
  )
}

function Keys({ keys, onRotated }: { keys: Key[]; onRotated: (key: IssuedKey) => void }) {
  const [shown, show] = useState(KEYS_PER_PAGE)
  const roles = useList('/v1/roles', 'admin:role:read')
  const spendColumns = useSpendColumns(keys)
  const rows = keys.toSorted((a, b) => a.principal.localeCompare(b.principal)).slice(0, shown)
  return (
    <Card title="API keys">
      <Table label="API keys" rows={rows} of={({ id }) => id} more={keys.length > shown ? () => show(shown + KEYS_PER_PAGE) : undefined}
        empty="No API keys yet. Select “New key for a team” to give an application access to models." columns={[
          { name: 'Principal', show: ({ principal, id, createdAt, expires }) => <>
            {principal}
            <p className="quiet">{id}</p>
            <p className="quiet">Created {moment(createdAt)}, {expires ? `expires ${moment(expires)}` : 'never expires'}</p>
          </> },
          { name: 'Roles', show: (key) => (
            <div>
              {key.roles.join(', ')}
              {[...describeModels(key, roles), ...describeKeyAccess(key)].map((line) => <p key={line} className="quiet">{line}</p>)}
            </div>
          ) },
          ...spendColumns,
          { name: 'Actions', acts: true, show: ({ id, principal }) => <>
            <FormDialog button="Rotate …" title={`Rotate the key of ${principal}?`} act="Rotate key" done={(key) => onRotated(key as IssuedKey)} fields={[]}
              send={() => unwrap(gateway.POST('/v1/keys/{id}/rotate', { params: { path: { id } }, body: {} }))}><p>The old secret of {id} expires after one hour.</p></FormDialog>
            <FormDialog button="Revoke …" title={`Revoke the key of ${principal}?`} act="Revoke key" stop fields={[]}
              send={() => unwrap(gateway.DELETE('/v1/keys/{id}', { params: { path: { id } } }))}><p>The key {id} then stops working.</p></FormDialog>
          </> },
        ]} />
    </Card>
  )
}

function Roles({ keys }: { keys: Key[] }) {
  const roles = usePages(['/v1/roles'], (cursor, signal) => unwrap(gateway.GET('/v1/roles', { params: { query: { cursor } }, signal })))
  const [saved, setSaved] = useState<unknown>()
  return (
    <Card title="Roles" actions={<DialogButton button="New role …" look="plain"><RoleForm done={setSaved} /></DialogButton>}>
      <SaveWarnings saved={saved} />
      <Table label="Roles" rows={roles.rows} of={(role) => role.name!} more={roles.more}
        empty={roles.ready ? 'No roles yet. The admin key has all permissions. Select “New role” to create one.' : '…'} columns={[
          { name: 'Role', show: (role) => <>{role.name}{role.description && <p className="quiet">{role.description}</p>}</> },
          { name: 'Permissions', show: ({ grants, permissions, notice }) => (
            <div>{(grants ?? permissions ?? []).map(formatPermission).join(', ')}{notice && <p className="quiet">{notice}</p>}</div>
          ) },
          { name: 'Members', show: ({ members }) => (members?.length ? members.map(name).join(', ') : <span className="quiet">By key or SSO</span>) },
          { name: 'Actions', acts: true, show: (role) => <>
            <DialogButton button="Edit …"><RoleForm role={role} done={setSaved} /></DialogButton>
            <DeleteRole role={role} keys={keys} />
          </> },
        ]} />
    </Card>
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
