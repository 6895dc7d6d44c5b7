import { useSuspenseQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { useList, wholeList } from '../api/lists'
import { DialogButton } from '../forms/dialogs'
import { DeleteRole } from '../keys/DeleteRole'
import { RoleForm } from '../keys/RoleForm'
import { name } from '../pages/decision'
import { SaveWarnings } from '../ui/Notice'
import { abridge } from '../ui/quantities'
import { Page } from '../ui/Shell'
import { Card, Table } from '../ui/Table'
import { useLongList } from '../ui/useLongList'
import { formatPermission } from './keyAccess'

export default function RolesPage() {
  const all = useSuspenseQuery(wholeList('/v1/roles')).data
  const roles = useLongList(all, 'Search roles', (role) => `${role.name} ${role.description ?? ''} ${role.members ?? ''}`, 20)
  const keys = useList('/v1/keys', 'admin:key:read')
  const [saved, setSaved] = useState<unknown>()
  return (
    <Page title="Roles" lead="A role grants permissions beyond those of a team. The roles approver, finance-viewer and audit-viewer need no definition."
      actions={<DialogButton button="New role …" look="main"><RoleForm done={setSaved} /></DialogButton>}>
      <SaveWarnings saved={saved} />
      <Card title="All roles">
        {roles.search}
        <Table label="Roles" rows={roles.rows} of={(role) => role.name!} more={roles.more}
          empty={all.length > 0 ? 'No role matches this search.' : 'No roles yet. The admin key has all permissions. Select “New role” to create one.'} columns={[
            { name: 'Role', show: (role) => <>{role.name}{role.description && <p className="quiet">{role.description}</p>}</> },
            { name: 'Permissions', show: ({ grants, permissions, notice }) => (
              <div>{(grants ?? permissions ?? []).map(formatPermission).join(', ')}{notice && <p className="quiet">{notice}</p>}</div>
            ) },
            { name: 'Members', show: ({ members }) => (members?.length ? abridge(members.map(name), 8) : <span className="quiet">By key or SSO</span>) },
            { name: 'Actions', acts: true, show: (role) => <>
              <DialogButton button="Edit …"><RoleForm role={role} done={setSaved} /></DialogButton>
              <DeleteRole role={role} keys={keys} />
            </> },
          ]} />
      </Card>
    </Page>
  )
}
