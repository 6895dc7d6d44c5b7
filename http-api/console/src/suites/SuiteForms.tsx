import { useQuery, useQueryClient } from '@tanstack/react-query'
import { useNavigate } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, read, unwrap, type Schemas } from '../api/gateway'
import { requireNew } from '../api/lists'
import { DialogForm } from '../ui/DialogForm'
import { json } from '../ui/Form'
import { parseName } from '../ui/formValues'
import { TextInput } from '../ui/TextInput'
import { CheckFields } from './CheckFields'
import { toCheck, toDraft } from './checks'

type Suite = Schemas['Suite']

const definitionText = ({ description, checks }: Suite) => JSON.stringify([description, checks])

/** Creates a suite, or edits the description and the checks of one. */
export function SuiteForm({ suite }: { suite?: Suite }) {
  const navigate = useNavigate()
  const cache = useQueryClient()
  const [original] = useState(suite)
  const [name, setName] = useState(suite?.name ?? '')
  const [description, setDescription] = useState(suite?.description ?? '')
  const [checks, setChecks] = useState((suite?.checks ?? [{ type: 'sameEffects' as const }]).map(toDraft))
  const send = async () => {
    const path = { name: parseName('Name', name) }
    const body = { description: description.trim(), checks: checks.map(toCheck) }
    if (!original) await requireNew('/v1/suites', 'suite', path.name)
    else if (definitionText(await cache.fetchQuery({ ...read('/v1/suites/{name}', { path }), staleTime: 0 })) !== definitionText(original)) {
      throw new Error(`The suite ${name} was changed after you opened this form. Cancel and open it again.`)
    }
    return unwrap<Suite>(gateway.PUT('/v1/suites/{name}', { params: { path }, body }))
  }
  return (
    <DialogForm title={suite ? `Edit ${suite.name}` : 'New suite'} send={send} done={suite ? undefined : (saved) => void navigate({ to: '/suites/$name', params: { name: saved.name } })}>
      {!suite && <TextInput label="Name" value={name} onChange={setName} />}
      <TextInput label="Description" optional value={description} onChange={setDescription} />
      <CheckFields checks={checks} onChange={setChecks} />
    </DialogForm>
  )
}

/** Edits the input and the own checks of a case. */
export function CaseForm({ suite, name }: { suite: string; name: string }) {
  const { data, error } = useQuery({ ...read('/v1/suites/{name}/cases/{case}', { path: { name: suite, case: name } }), gcTime: 0 })
  if (data) return <LoadedCaseForm suite={suite} content={data} />
  return (
    <DialogForm title={`Edit ${name}`} send={() => Promise.reject(new Error('The case is not loaded, so it cannot be saved.'))}>
      <p role="status">{error?.message ?? 'Loading …'}</p>
    </DialogForm>
  )
}

function LoadedCaseForm({ suite, content }: { suite: string; content: Schemas['SuiteCaseContent'] }) {
  const isText = typeof (content.input ?? '') === 'string'
  const [input, setInput] = useState<string>()
  const [checks, setChecks] = useState(content.checks.map(toDraft))
  const send = () => {
    const body = { checks: checks.map(toCheck), input: input === undefined || isText ? input : json(input) }
    return unwrap(gateway.PUT('/v1/suites/{name}/cases/{case}', { params: { path: { name: suite, case: content.name } }, body }))
  }
  return (
    <DialogForm title={`Edit ${content.name}`} send={send}>
      <TextInput label={isText ? 'Input' : 'Input as JSON'} rows={4} value={input ?? (isText ? String(content.input ?? '') : JSON.stringify(content.input, null, 2))} onChange={setInput} />
      <p>The checks below apply to this case, in addition to those of the suite.</p>
      <CheckFields checks={checks} onChange={setChecks} />
    </DialogForm>
  )
}
