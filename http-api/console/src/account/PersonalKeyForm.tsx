import { useState } from 'react'
import { gateway, unwrap } from '../api/gateway'
import { useViewer } from '../api/viewer'
import { DialogForm } from '../forms/dialogs'
import { SelectInput, TextInput } from '../forms/inputs'
import { expiryAfter, LIFETIMES } from '../keys/lifetimes'
import type { IssuedKey } from '../keys/NewKey'
import { Picker } from '../ui/Picker'

/** Creates a key that acts as the signed-in person. */
export function PersonalKeyForm({ done }: { done: (key: IssuedKey) => void }) {
  const viewer = useViewer()
  const [name, setName] = useState('laptop')
  const [team, setTeam] = useState(viewer.team ?? viewer.teams[0]?.name)
  const [days, setDays] = useState('90')
  const create = async () => ({ ...await unwrap(gateway.POST('/v1/me/keys', { body: { name: name.trim(), team, expires: expiryAfter(days) } })), models: ['*'] })
  return (
    <DialogForm title="New personal key" act="Create key" send={create} done={done}>
      <p>The key acts as you. It stops working when you revoke it or leave the company.</p>
      <TextInput label="Name" value={name} onChange={setName} hint="Name the place where you use the key." />
      {team && viewer.teams.length > 1 && (
        <SelectInput label="Team that pays" value={team} options={Object.fromEntries(viewer.teams.map((each) => [each.name, each.name]))} onChange={setTeam} />
      )}
      <Picker label="Expires" options={LIFETIMES} value={days} onChange={(next) => setDays(next || days)} />
    </DialogForm>
  )
}
