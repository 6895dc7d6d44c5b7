import { useQuery } from '@tanstack/react-query'
import { useNavigate } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { useList } from '../api/lists'
import { useGrants } from '../api/permissions'
import type { Owner } from '../drafts/api'
import { isOwn, nextRequirement, subjectFor, type Requirement } from '../drafts/requirements'
import { DialogButton, DialogForm } from '../forms/dialogs'
import { FieldRow, MoreFields, SelectInput, TextInput } from '../forms/inputs'
import { DEFAULT_OPTIONS, ReplayModelFields } from '../replay/ReplayModelFields'
import { casesQuery } from '../suites/casesQuery'
import { CommandLine } from '../ui/CommandLine'
import { parseAmount, parseName } from '../ui/formValues'
import { Notice } from '../ui/Notice'
import { Picker } from '../ui/Picker'
import { countOf } from '../ui/quantities'
import { mayEvaluate, mayReadCase } from './access'
import { exactPercent, parsePassRate, type Subject } from './report'

const RECORDING = 'recording'
const VERSIONS = { live: 'The live version', draft: 'The draft', member: 'The live version with the draft of a member' }
const ALONE = 'alone'

/** Either the suite is given and the form asks for a subject, or a draft is given with the suites that it must pass. */
type EvaluateProps = { suite: Schemas['Suite']; draft?: never; requirements?: never; first?: never }
  | { suite?: never; draft: Owner; requirements: Requirement[]; first: Requirement | undefined }

const keyOf = ({ kind, name }: Owner) => `${kind}/${name}`

/** Starts an evaluation and opens its page. */
export function EvaluateForm({ suite, draft, requirements = [], first }: EvaluateProps) {
  const navigate = useNavigate()
  const suites = useList('/v1/suites', 'suite:read')
  const [name, setName] = useState(suite?.name ?? first?.suite ?? '')
  const [guarded, setGuarded] = useState(first && keyOf(first))
  const [chosen, choose] = useState(suite?.requiredBy[0] ?? '')
  const [version, setVersion] = useState<keyof typeof VERSIONS>('live')
  const [member, setMember] = useState('')
  const [options, setOptions] = useState(DEFAULT_OPTIONS)
  const [repeats, setRepeats] = useState(String(first?.minRepeats ?? 1))
  const [passRate, setPassRate] = useState(exactPercent(first?.minPassRate ?? 1))
  const [budget, setBudget] = useState('')
  const [parallelism, setParallelism] = useState('4')
  const ofSuite = requirements.filter((it) => it.suite === name)
  const required = ofSuite.find((it) => keyOf(it) === guarded)
  const aimAt = (next: Requirement | undefined) => {
    setGuarded(next && keyOf(next))
    if (!next) return
    setRepeats(String(next.minRepeats))
    setPassRate(exactPercent(next.minPassRate))
  }
  const chooseSuite = (next: string) => {
    setName(next)
    if (next !== name) aimAt(nextRequirement(requirements.filter((it) => it.suite === next)))
  }
  const hasAgent = chosen !== RECORDING
  const send = () => {
    const [kind, agent] = chosen.split('/') as [Subject['kind'], string?]
    if (!draft && !chosen) throw new Error('Fill in “Subject”.')
    if (hasAgent && version === 'member' && !member) throw new Error('Fill in “Member”.')
    const variant = version === 'member' ? { member } : { version }
    const body = {
      subject: draft ? subjectFor(draft, required ?? draft) : (hasAgent ? { kind, name: agent, ...variant } : { kind }),
      ...(hasAgent ? options : { liveReads: false }),
      repeats: parseAmount('Repeats', repeats, 'whole') ?? 1,
      parallelism: parseAmount('Trials at once', parallelism, 'whole') ?? 4,
      budget: parseAmount('Budget in dollars', budget),
      minPassRate: parsePassRate(passRate),
      timeout: 'PT10M',
    }
    return unwrap(gateway.POST('/v1/suites/{name}/evaluations', { params: { path: { name: parseName('Suite', name) } }, body }))
  }
  const isIgnored = required && (options.model !== 'live' || Number(repeats) < required.minRepeats)
  return (
    <DialogForm title={suite ? `Evaluate ${suite.name}` : 'Run the draft against a suite'} act="Start evaluation" send={send} labels={{ parallelism: 'Trials at once' }}
      done={({ id }) => void navigate({ to: '/evaluations/$id', params: { id } })}>
      {suite ? <SubjectPicker value={chosen} onChange={choose} /> : (
        <Picker label="Suite" value={name} onChange={chooseSuite} options={suites.map((it) => ({ value: it.name, description: countOf(it.cases, 'case') }))}
          empty="There is no suite yet. Open a session or a run, and select “Save to a suite”." />
      )}
      {draft && ofSuite.some((it) => !isOwn(draft, it)) && (
        <SelectInput label="Subject" value={required ? keyOf(required) : ALONE} options={describeSubjects(draft, ofSuite)} onChange={(key) => aimAt(ofSuite.find((it) => keyOf(it) === key))} />
      )}
      {suite && hasAgent && <SelectInput label="Version" value={version} options={VERSIONS} onChange={setVersion} />}
      {hasAgent && version === 'member' && <MemberPicker subject={chosen} value={member} onChange={setMember} />}
      {hasAgent && <ReplayModelFields value={options} onChange={setOptions} />}
      <FieldRow>
        <TextInput label="Repeats" kind="number" value={repeats} onChange={setRepeats} hint="Trials for each case." />
        <TextInput label="Budget in dollars" optional kind="number" value={budget} onChange={setBudget} hint="For all trials and judges." />
      </FieldRow>
      <MoreFields title="More options">
        <FieldRow>
          <TextInput label="Required pass rate" kind="number" value={passRate} onChange={setPassRate} hint="In percent of the trials." />
          <TextInput label="Trials at once" kind="number" value={parallelism} onChange={setParallelism} />
        </FieldRow>
      </MoreFields>
      {isIgnored && <Notice>This evaluation will not count for publishing, which needs the draft’s own model and at least {countOf(required.minRepeats, 'repeat')}.</Notice>}
      {suite && <MoreFields title="Evaluate an agent that runs outside the gateway"><CommandLine words={['signalbox', 'suites', 'eval', suite.name, '--', 'YOUR_COMMAND']} /></MoreFields>}
    </DialogForm>
  )
}

/** Names what can run with a draft: each definition that requires the suite, and the draft alone. */
function describeSubjects(draft: Owner, requirements: Requirement[]): Record<string, string> {
  const required = requirements.map((it) => [keyOf(it), isOwn(draft, it) ? 'The draft alone' : `The ${it.kind} ${it.name} with this draft`])
  return Object.fromEntries(requirements.some((it) => isOwn(draft, it)) ? required : [...required, [ALONE, 'The draft alone, which does not count for publishing']])
}

/** Offers to evaluate a suite if the user may run a subject and read the cases. */
export function EvaluateButton({ suite }: { suite: Schemas['Suite'] }) {
  const grants = useGrants()
  const cases = useQuery(casesQuery(suite.name)).data
  const isAllowed = useSubjects().length > 0 && cases?.every(({ source }) => mayReadCase(grants, source.kind))
  return isAllowed && <DialogButton button="Evaluate …" look="main"><EvaluateForm suite={suite} /></DialogButton>
}

/** Lists the subjects that the user may evaluate. */
function useSubjects() {
  const grants = useGrants()
  const agents = useList('/v1/agents', 'agent:read').filter(({ name }) => mayEvaluate(grants, { kind: 'agent', name }))
  const crews = useList('/v1/crews', 'workflow:read').filter(({ name }) => mayEvaluate(grants, { kind: 'crew', name }))
  return [
    ...(mayEvaluate(grants, { kind: RECORDING }) ? [{ value: RECORDING, label: 'The recorded calls', description: 'Tests the checks and today’s policies, without an agent.' }] : []),
    ...agents.map(({ name }) => ({ value: `agent/${name}`, label: `Agent ${name}` })),
    ...crews.map(({ name }) => ({ value: `crew/${name}`, label: `Crew ${name}` })),
  ]
}

function MemberPicker({ subject, ...props }: { subject: string; value: string; onChange: (value: string) => void }) {
  return <Picker label="Member" options={useSubjects().filter(({ value }) => value !== RECORDING && value !== subject)} {...props} />
}

function SubjectPicker(props: { value: string; onChange: (value: string) => void }) {
  return <Picker label="Subject" options={useSubjects()} {...props} />
}
