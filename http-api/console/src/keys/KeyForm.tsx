import { useState } from 'react'
import { gateway, unwrap } from '../api/gateway'
import { useList } from '../api/lists'
import { DialogForm } from '../forms/dialogs'
import { FieldRow, TextInput } from '../forms/inputs'
import { Notice } from '../ui/Notice'
import { MultiPicker, Picker } from '../ui/Picker'
import { expiryAfter, LIFETIMES } from './lifetimes'
import type { IssuedKey } from './NewKey'
import { parsePermission, usePermissionChoices } from './permissionChoices'

const HOLDERS = [{ value: 'user', label: 'A person' }, { value: 'service', label: 'A service' }, { value: 'agent', label: 'An agent' }]
const BUILT_IN_ROLES = [
  { value: 'member', description: 'Everything except administration' },
  { value: 'finance-viewer', description: 'Reads the spending of all teams' },
  { value: 'audit-viewer', description: 'Reads everything, and changes nothing' },
  { value: 'admin', description: 'Everything' },
]

/** Creates a key with any roles and scopes. */
export function KeyForm({ done }: { done: (key: IssuedKey) => void }) {
  const [form, setForm] = useState({ kind: 'user', name: '', roles: [] as string[], scopes: [] as string[], days: 'never' })
  const set = <K extends keyof typeof form>(key: K) => (value: (typeof form)[K]) => setForm({ ...form, [key]: value || form[key] })
  const roles = useList('/v1/roles', 'admin:role:read').map(({ name, description }) => ({ value: name!, description }))

  function create(): Promise<IssuedKey> {
    const name = form.name.trim()
    if (name === '') throw new Error('Fill in “Name”.')
    const principal = /^(user|service|agent):/.test(name) ? name : `${form.kind}:${name}`
    const expires = expiryAfter(form.days)
    const scopes = form.scopes.length > 0 ? form.scopes.map(parsePermission) : undefined
    return unwrap(gateway.POST('/v1/keys', { body: { principal, roles: form.roles, scopes, expires } }))
  }

  return (
    <DialogForm title="New API key" act="Create key" send={create} done={done}>
      <FieldRow>
        <Picker label="Holder" options={HOLDERS} value={form.kind} onChange={set('kind')} />
        <TextInput label="Name" value={form.name} onChange={(name) => setForm({ ...form, name })} />
      </FieldRow>
      <MultiPicker label="Roles" optional options={[...BUILT_IN_ROLES, ...roles]} allowCustom values={form.roles} onChange={set('roles')}
        hint="A role that is not defined only makes the holder an approver for that role." />
      <MultiPicker label="Scopes" optional options={usePermissionChoices()} allowCustom values={form.scopes} onChange={set('scopes')}
        hint="Limits the key to these permissions, whatever its roles allow." />
      <Picker label="Expires" options={LIFETIMES} value={form.days} onChange={set('days')} />
      {form.roles.length === 0 && form.scopes.length === 0 && <Notice>While the member default is on, a key without roles and scopes may do everything except administration.</Notice>}
    </DialogForm>
  )
}
