import { useState } from 'react'
import type { Schemas } from '../api/gateway'
import { useList } from '../api/lists'
import { saveResource, useSeen } from '../api/save'
import { DialogForm } from '../forms/dialogs'
import { TextInput } from '../forms/inputs'
import { formatPermission } from '../operate/keyAccess'
import { parseName } from '../ui/formValues'
import { MultiPicker } from '../ui/Picker'
import { parsePermission, usePermissionChoices } from './permissionChoices'

/** Creates or edits a role. */
export function RoleForm({ role: shown, done }: { role?: Schemas['Role']; done: (saved: unknown) => void }) {
  const role = useSeen(shown)
  const [form, setForm] = useState({
    name: role?.name ?? '', description: role?.description ?? '', members: role?.members ?? [],
    permissions: (role?.grants ?? role?.permissions ?? []).map(formatPermission),
  })
  const set = <K extends keyof typeof form>(key: K) => (value: (typeof form)[K]) => setForm({ ...form, [key]: value })
  const principals = useList('/v1/keys', 'admin:key:read').map(({ principal }) => principal)

  async function save() {
    const name = parseName('Name', form.name)
    const body = { description: form.description, permissions: form.permissions.map(parsePermission), members: form.members }
    return saveResource('/v1/roles/{name}', { params: { path: { name } }, body }, role)
  }

  return (
    <DialogForm title={role ? `Edit ${role.name}` : 'New role'} send={save} done={done}>
      {!role && <TextInput label="Name" value={form.name} onChange={set('name')} />}
      <TextInput label="Description" optional value={form.description} onChange={set('description')} />
      <MultiPicker label="Permissions" options={usePermissionChoices()} allowCustom values={form.permissions} onChange={set('permissions')}
        hint="You can also type a pattern or a namespace, such as tool:jira.*:call in billing." />
      <MultiPicker label="Members" optional options={principals} allowCustom values={form.members} onChange={set('members')}
        hint="These principals, such as user:carol, hold the role with any key." />
    </DialogForm>
  )
}
