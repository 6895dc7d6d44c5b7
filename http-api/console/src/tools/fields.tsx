import { useState } from 'react'
import { ApiError } from '../api/gateway'
import { useList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { NEW, saveResource } from '../api/save'
import { DialogButton, DialogForm } from '../forms/dialogs'
import { TextInput } from '../forms/inputs'
import { parseName } from '../ui/formValues'
import { MultiPicker, Picker } from '../ui/Picker'
import css from './Tools.module.css'

interface SecretProps { label?: string; value: string; onChange: (name: string) => void; optional?: boolean; hint?: string; isLogin?: boolean }

/** Chooses a stored secret, or creates one. With `isLogin`, a new secret consists of a user name and a password. */
export function SecretInput({ label = 'Secret', value, onChange, optional, hint, isLogin = false }: SecretProps) {
  const secrets = useList('/v1/secrets', 'admin:secret:read').map(({ name }) => name)
  const may = usePermissions()
  return (
    <div className={css.secret}>
      <Picker label={label} options={secrets} value={value} onChange={onChange} optional={optional} hint={hint} allowCustom
        empty="There are no secrets yet. Select “New secret”." />
      {may('admin:secret:write') && <DialogButton button="New secret …" look="plain"><NewSecret isLogin={isLogin} done={onChange} /></DialogButton>}
    </div>
  )
}

function NewSecret({ isLogin, done }: { isLogin: boolean; done: (name: string) => void }) {
  const [form, setForm] = useState({ name: '', username: '', value: '' })
  async function save(): Promise<string> {
    const name = parseName('Secret name', form.name)
    const value = isLogin ? JSON.stringify({ username: form.username, password: form.value }) : form.value
    await saveResource('/v1/secrets/{name}', { params: { path: { name } }, body: { value } }, NEW)
    return name
  }
  return (
    <DialogForm title="New secret" act="Save secret" send={save} done={done}>
      <TextInput label="Secret name" value={form.name} onChange={(name) => setForm({ ...form, name })} />
      {isLogin && <TextInput label="User name" value={form.username} onChange={(username) => setForm({ ...form, username })} />}
      <TextInput label={isLogin ? 'Password' : 'Value'} kind="secret" value={form.value} onChange={(value) => setForm({ ...form, value })}
        hint="The value is encrypted and is never shown again." />
    </DialogForm>
  )
}

/** Chooses the roles and users that may approve a call. */
export function ApproversInput({ values, onChange }: { values: string[]; onChange: (values: string[]) => void }) {
  const keys = useList('/v1/keys', 'admin:key:read')
  const defined = useList('/v1/roles', 'admin:role:read').map(({ name }) => name)
  const roles = ['admin', ...defined, ...keys.flatMap((key) => key.roles ?? [])].map((role) => `role:${role}`)
  const users = keys.map(({ principal }) => principal).filter((principal) => principal.startsWith('user:'))
  return (
    <MultiPicker label="Approvers" options={[...new Set([...roles, ...users])]} allowCustom values={values} onChange={onChange}
      hint="Any one of them can approve a call. Type role:NAME or user:ID for others." />
  )
}

/** Shows why a request failed, with each of the gateway's validation errors. */
export function Failure({ error }: { error: Error | null }) {
  if (!error) return null
  const fields = error instanceof ApiError ? error.problem.errors ?? [] : []
  const lines = fields.map(({ pointer, message }) => (/^[a-z]/.test(message) ? `${pointer.slice(1)}: ${message}` : message))
  return <div role="alert" className={css.failure}>{(lines.length > 0 ? lines : [error.message]).map((line) => <p key={line}>{line}</p>)}</div>
}
