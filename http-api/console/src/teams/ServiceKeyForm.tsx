import { useState } from 'react'
import { gateway, unwrap } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { DialogForm } from '../forms/dialogs'
import { TextInput } from '../forms/inputs'
import { expiryAfter, LIFETIMES } from '../keys/lifetimes'
import type { IssuedKey } from '../keys/NewKey'
import { parseName } from '../ui/formValues'
import { Picker } from '../ui/Picker'
import type { Team } from './team'

/** Creates a key for one of a team's applications. */
export function ServiceKeyForm({ team, done }: { team: Team; done: (key: IssuedKey) => void }) {
  const [name, setName] = useState('')
  const [days, setDays] = useState('never')
  // This role keeps the member default from widening the key. The gateway adds it for a lead, who may not name roles.
  const roles = usePermissions()('admin:key:write') ? ['external'] : undefined
  async function create(): Promise<IssuedKey> {
    const principal = `service:${team.name}/${parseName('Application', name)}`
    return { ...await unwrap(gateway.POST('/v1/keys', { body: { principal, roles, expires: expiryAfter(days) } })), models: team.models }
  }
  return (
    <DialogForm title={`New service key for ${team.name}`} act="Create key" send={create} done={done}>
      <p>The key uses the team’s models, tools and budget. Every member of the team can read its threads and sessions.</p>
      <TextInput label="Application" value={name} onChange={setName} hint="Reports show the key’s spending under this name." />
      <Picker label="Expires" options={LIFETIMES} value={days} onChange={(next) => setDays(next || days)} />
    </DialogForm>
  )
}
