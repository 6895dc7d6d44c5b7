import { useState } from 'react'
import { useList } from '../api/lists'
import { SelectInput, TextInput } from '../forms/inputs'
import { Picker } from '../ui/Picker'
import { SaveCasesForm } from './SaveToSuite'

const KINDS = { q: 'Jobs', agent: 'Sessions of an agent', crew: 'Runs of a crew', caller: 'Threads of a caller' }
const LABELS = { agent: 'Agent', crew: 'Crew', caller: 'Caller' }

/** Adds the newest work of one kind to a suite. */
export function AddCasesForm({ suite }: { suite: string }) {
  const [kind, setKind] = useState<keyof typeof KINDS>('q')
  const [value, setValue] = useState('')
  const options = {
    agent: useList('/v1/agents', 'agent:read').map(({ name }) => name),
    crew: useList('/v1/crews', 'workflow:read').map(({ name }) => name),
    caller: [...new Set(useList('/v1/keys', 'admin:key:read').map(({ principal }) => principal))],
  }
  const sources = () => {
    if (kind !== 'q' && value.trim() === '') throw new Error(`Fill in “${LABELS[kind]}”.`)
    return { search: { [kind]: value.trim() || undefined } }
  }
  return (
    <SaveCasesForm title={`Add cases to ${suite}`} suite={suite} sources={sources} isSearch>
      <SelectInput label="Source" value={kind} options={KINDS} onChange={(next) => { setKind(next); setValue('') }} />
      {kind === 'q'
        ? <TextInput label="Search" optional placeholder="Name, label or ID" value={value} onChange={setValue} />
        : <Picker label={LABELS[kind]} allowCustom options={options[kind]} value={value} onChange={setValue} />}
    </SaveCasesForm>
  )
}
