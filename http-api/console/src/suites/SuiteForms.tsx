import { useQuery } from '@tanstack/react-query'
import { Link, useNavigate } from '@tanstack/react-router'
import { useState, type ReactNode } from 'react'
import { read, type Schemas } from '../api/gateway'
import { saveResource, useSeen } from '../api/save'
import { DialogForm } from '../forms/dialogs'
import { CheckInput, TextInput } from '../forms/inputs'
import { JudgePicker } from '../replay/ReplayModelFields'
import { json, parseName } from '../ui/formValues'
import { Notice } from '../ui/Notice'
import { CheckFields } from './CheckFields'
import { toCheck, toDraft } from './checks'
import { StandInFields } from './StandInFields'
import { toStandIn, toStandInDraft, type StandIn } from './standIns'
import css from './Suites.module.css'

type Suite = Schemas['Suite']
type CaseContent = Schemas['SuiteCaseContent']

const ITEM_LABELS = { checks: 'Check', standIns: 'Stand-in', judge: 'Judge of texts', exclude: 'Excluded arguments' }

/** Keeps the dialog open if the gateway has warned about what it saved, such as a check that names an unknown tool. */
export const warningsOf = ({ name, warnings = [] }: Pick<Suite, 'name' | 'warnings'>, link?: ReactNode) => warnings.length > 0 && (
  <Notice>
    <p><b>{link ?? name}</b> was saved with warnings:</p>
    <ul>{[...new Set(warnings)].map((warning) => <li key={warning}>{warning}</li>)}</ul>
  </Notice>
)

/** Creates a suite, or edits the description, the checks and the rules for texts of one. */
export function SuiteForm({ suite }: { suite?: Suite }) {
  const navigate = useNavigate()
  const original = useSeen(suite)
  const [name, setName] = useState(suite?.name ?? '')
  const [description, setDescription] = useState(suite?.description ?? '')
  const [checks, setChecks] = useState((suite?.checks ?? [{ type: 'sameEffects' as const }]).map(toDraft))
  const [reviews, setReviews] = useState(!suite || suite.text === 'review')
  const [judge, setJudge] = useState(suite?.judge ?? '')
  const [exclude, setExclude] = useState(suite?.exclude?.join('\n') ?? '')
  const send = async () => {
    const path = { name: parseName('Name', name) }
    const rules = { text: reviews ? 'review' as const : 'unchecked' as const, judge: reviews ? judge.trim() : '', exclude: exclude.split('\n').map((line) => line.trim()).filter(Boolean) }
    const body = { description: description.trim(), checks: checks.map(toCheck), ...rules }
    return saveResource('/v1/suites/{name}', { params: { path }, body }, original)
  }
  return (
    <DialogForm title={suite ? `Edit ${suite.name}` : 'New suite'} send={send} labels={ITEM_LABELS}
      outcome={(saved) => warningsOf(saved, suite ? undefined : <Link to="/suites/$name" params={{ name: saved.name }}>{saved.name}</Link>)}
      done={(saved) => { if (!suite && !saved.warnings?.length) void navigate({ to: '/suites/$name', params: { name: saved.name } }) }}>
      {!suite && <TextInput label="Name" value={name} onChange={setName} />}
      <TextInput label="Description" optional value={description} onChange={setDescription} />
      <CheckFields checks={checks} onChange={setChecks} />
      <div className={css.section}><h3>Texts</h3></div>
      <CheckInput checked={reviews} onChange={setReviews}>Review texts: the effects and the final answer must be as recorded, and a text that differs needs a decision</CheckInput>
      {reviews && <JudgePicker label="Judge of texts" hint="Without a judge, a person decides each text." value={judge} onChange={setJudge} />}
      <TextInput label="Excluded arguments" optional rows={2} value={exclude} onChange={setExclude} hint="One on each line, such as send_mail:/body, *:/trace_id or final:answer. They are not compared." />
    </DialogForm>
  )
}

/** Edits the input, the own checks and the stand-ins of a case. */
export function CaseForm({ suite, name }: { suite: string; name: string }) {
  const { data, error } = useQuery(caseQuery(suite, name))
  if (data) return <LoadedCaseForm suite={suite} content={data} />
  return (
    <DialogForm title={`Edit ${name}`} send={() => Promise.reject(new Error('The case is not loaded, so it cannot be saved.'))}>
      <p role="status">{error?.message ?? 'Loading …'}</p>
    </DialogForm>
  )
}

const caseQuery = (suite: string, name: string) => ({ ...read('/v1/suites/{name}/cases/{case}', { path: { name: suite, case: name } }), gcTime: 0, staleTime: 0 })

function LoadedCaseForm({ suite, content }: { suite: string; content: CaseContent }) {
  const original = useSeen(content)
  const { name } = original
  const isText = typeof (original.input ?? '') === 'string'
  const [input, setInput] = useState<string>()
  const [checks, setChecks] = useState(original.checks.map(toDraft))
  const [standIns, setStandIns] = useState((original.standIns as unknown as StandIn[]).map(toStandInDraft))
  const send = async () => {
    if (!isText && input?.trim() === '') throw new Error('Fill in “Input as JSON”.')
    const body = { checks: checks.map(toCheck), standIns: standIns.map(toStandIn) as never, input: input === undefined || isText ? input : json(input) }
    return saveResource('/v1/suites/{name}/cases/{case}', { params: { path: { name: suite, case: name } }, body }, original)
  }
  return (
    <DialogForm title={`Edit ${name}`} send={send} labels={ITEM_LABELS} outcome={warningsOf}>
      <TextInput label={isText ? 'Input' : 'Input as JSON'} kind={isText ? 'text' : 'code'} rows={isText ? 4 : 7} value={input ?? (isText ? String(original.input ?? '') : JSON.stringify(original.input, null, 2))} onChange={setInput} />
      <div className={css.section}><h3>Checks</h3><p className="quiet">They apply to this case, in addition to those of the suite.</p></div>
      <CheckFields checks={checks} onChange={setChecks} />
      <div className={css.section}><h3>Stand-ins</h3><p className="quiet">They answer tool calls that the recording lacks. Such a call otherwise fails.</p></div>
      <StandInFields standIns={standIns} onChange={setStandIns} />
    </DialogForm>
  )
}
