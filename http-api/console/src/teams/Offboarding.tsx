import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { gateway, read, unwrap, type Schemas } from '../api/gateway'
import { DialogForm } from '../forms/dialogs'
import { CheckInput } from '../forms/inputs'
import { name } from '../pages/decision'
import { Notice } from '../ui/Notice'
import { Fields } from '../ui/Value'

type Person = Schemas['Person']

/** Asks for a confirmation, and shows what the person owns before anything changes. */
export function OffboardForm({ id, done }: { id: string; done: (person: Person) => void }) {
  const params = { path: { id } }
  const { data, error } = useQuery({ ...read('/v1/people/{id}', params), staleTime: 0 })
  const [pauses, setPauses] = useState(true)
  return (
    <DialogForm title={`Offboard ${name(id)}?`} act="End all access" stop done={done} send={() => unwrap(gateway.DELETE('/v1/people/{id}', { params: { ...params, query: { schedules: pauses ? 'pause' : 'keep' } } }))}>
      <p>All of this person’s keys, tokens, sessions, streams, connections and loans end at once. Their calls and definitions are kept. Rotate any service keys that they know.</p>
      <CheckInput checked={pauses} onChange={setPauses}>Pause their schedules until a lead adopts them</CheckInput>
      {data ? <OwnedThings person={data} /> : <p className="quiet" role="status">{error?.message ?? 'Looking up what this person owns …'}</p>}
    </DialogForm>
  )
}

export function OwnedThings({ person: { owned, notice } }: { person: Person }) {
  if (!owned) return null
  const list = (names: string[]) => names.join(', ') || 'None'
  return (
    <>
      {notice && <Notice>{notice}</Notice>}
      <Fields value={{
        keys: list(owned.keys.map((key) => key.name ?? key.id)),
        connections: list((owned.connections ?? []).map((connection) => connection.name)),
        loans: list((owned.loans ?? []).map((loan) => loan.name)),
        definitions: list(owned.definitions.map((definition) => `${definition.kind} ${definition.name}`)),
        schedules: list(owned.schedules.map(({ id, status }) => (status === 'paused' ? `${id} (paused)` : id))),
        issuedServiceKeys: list((owned.issuedKeys ?? []).map((key) => `${key.name} (${key.id})`)),
        unfinishedRuns: list(owned.runs.map(({ id, status }) => (status ? `${id} (${status})` : id))),
      }} />
      {owned.truncated && <Notice>This person owns more things than the gateway lists at once.</Notice>}
    </>
  )
}
