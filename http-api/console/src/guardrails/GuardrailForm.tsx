import type { Schemas } from '../api/gateway'
import { saveResource, type Seen } from '../api/save'
import { BoundCheck, BoundChecks, BoundDuration, BoundJson, BoundLines, BoundList, BoundMultiPicker, BoundNumber, BoundSelect, BoundText } from '../forms/boundInputs'
import { valueAt, withValue, type Draft } from '../forms/draft'
import { FieldRow } from '../forms/inputs'
import { BoundMoreFields, ResourceDialog, useDraft } from '../forms/ResourceDialog'
import { BoundAccessFields } from '../tools/AccessFields'
import { useApproverChoices, useNameChoices, useNamespaceChoices, useUserChoices } from '../forms/useChoices'
import { ACTIONS, DETECTOR_LABELS, DETECTORS, guardrailDraft, STAGES, withDetector, type Detector, type Option } from './detectors'

const NEW_CHECK = { detector: 'personal', on: ['input'], action: 'redact' }
const REVEALED_KINDS = ['card', 'iban', 'national-id', 'email', 'phone', 'ip', 'name', 'secret']
const ON_BLOCK = { '': 'Refuse the request', notice: 'Replace the blocked part with a notice' }
const THRESHOLDS: Partial<Record<Detector, string>> = { topic: '0.55', presidio: 'the server’s', 'openai-moderation': 'OpenAI’s own verdict' }
const WITH_DEFAULT_URL: Detector[] = ['openai-moderation', 'bedrock-guardrail']
const WITH_REQUIRED_KEY: Detector[] = [...WITH_DEFAULT_URL, 'azure-prompt-shields']
const ON_ERROR = { block: ACTIONS.block, ask: ACTIONS.ask, flag: ACTIONS.flag, allow: ACTIONS.allow }

const save = (name: string, draft: Draft, seen: Seen | undefined) =>
  saveResource('/v1/guardrails/{name}', { params: { path: { name } }, body: draft as Schemas['GuardrailDefinition'] }, seen)

/** Creates or edits a guardrail. */
export function GuardrailForm({ guardrail, done }: { guardrail?: Schemas['Guardrail']; done: (saved: unknown) => void }) {
  const initial = guardrail ? guardrailDraft(guardrail) : { checks: [NEW_CHECK], onError: 'block' }
  return <ResourceDialog noun="guardrail" resource={guardrail} initial={initial} save={save} done={done}><GuardrailFields /></ResourceDialog>
}

function GuardrailFields() {
  const [draft] = useDraft()
  const tools = useNameChoices('/v1/tools')
  const approvers = useApproverChoices()
  const asks = draft.onError === 'ask' || (draft.checks as Draft[]).some(({ action }) => action === 'ask')
  const hasApprovers = valueAt(draft, '/approvers/0') !== undefined
  return (
    <>
      <h3>Checks</h3>
      <BoundList at="/checks" noun="check" initial={NEW_CHECK} min={1} max={50}>{(at, check) => <CheckFields at={at} check={check} />}</BoundList>
      {(asks || hasApprovers) && <BoundMultiPicker at="/approvers" label="Approvers" required={asks} options={approvers} hint="They review the content that a check holds." />}
      <BoundSelect at="/onBlock" label="If a model request is blocked" options={ON_BLOCK} hint="A notice lets the thread continue." />
      <h3>Scope</h3>
      <p className="quiet">Leave these empty to apply the guardrail everywhere. In a name, * matches any text.</p>
      <BoundMultiPicker at="/teams" label="Teams" options={useNameChoices('/v1/teams')} />
      <BoundMultiPicker at="/principals" label="People and services" options={useUserChoices()} hint="Write user:NAME or service:NAME." />
      <BoundMultiPicker at="/models" label="Models and routes" options={useNameChoices('/v1/model-routes')} hint="Write a route, or a model such as openai/*." />
      <BoundMultiPicker at="/agents" label="Agents" options={useNameChoices('/v1/agents')} />
      <BoundMultiPicker at="/tools" label="Tools" options={tools} />
      <BoundMultiPicker at="/namespaces" label="Namespaces" options={useNamespaceChoices()} />
      <BoundMoreFields title="Real values and failures">
        <BoundMultiPicker at="/reveal/tools" label="Reveal redacted values to" options={tools} hint="These tools receive real values in place of pseudonyms." />
        <BoundMultiPicker at="/reveal/kinds" label="Kinds to reveal" hint="Leave empty to reveal every kind."
          options={REVEALED_KINDS.map((value) => ({ value, label: DETECTOR_LABELS[value] }))} />
        <BoundSelect at="/onError" label="If a detector is unavailable" options={ON_ERROR} />
      </BoundMoreFields>
    </>
  )
}

function CheckFields({ at, check }: { at: string; check: Draft }) {
  const [draft, setDraft] = useDraft()
  const detector = check.detector as Detector
  const { options = [], hint } = DETECTORS[detector] ?? {}
  return (
    <>
      <FieldRow>
        <BoundSelect at={`${at}/detector`} label="Detect" options={DETECTOR_LABELS} hint={hint}
          onChange={(next) => setDraft(withValue(draft, at, withDetector(check, next)))} />
        <BoundSelect at={`${at}/action`} label="Action" options={ACTIONS} />
      </FieldRow>
      <BoundChecks at={`${at}/on`} label="Inspect" options={STAGES} />
      {options.map((option) => <OptionField key={option} at={`${at}/${option}`} option={option} detector={detector} hasPolicy={!!check.authentication} />)}
      {options.includes('credential') && <BoundAccessFields at={at} />}
    </>
  )
}

function OptionField({ at, option, detector, hasPolicy }: { at: string; option: Option; detector: Detector; hasPolicy: boolean }) {
  switch (option) {
    case 'threshold':
      return <BoundNumber at={at} label="Threshold" max={1} fraction hint={`From 0 to 1. A lower value finds more. The default is ${THRESHOLDS[detector] ?? 0.5}.`} />
    case 'model': return <BoundCheck at={at} label="Use the embedding model as well as the rules" fallback />
    case 'region':
      return detector === 'bedrock-guardrail'
        ? <BoundText at={at} label="AWS region" required placeholder="eu-west-1" />
        : <BoundText at={at} label="Region" hint="The country of phone numbers without a country code, such as DE." />
    case 'any': return <BoundLines at={at} label="Words" required hint="Enter one on each line. Only whole words match, in any case." />
    case 'pattern': return <BoundText at={at} label="Pattern" required placeholder="ORD-\d{6}" />
    case 'examples': return <BoundLines at={at} label="Examples" required hint="Enter one sentence about the topic on each line." />
    case 'max': return <BoundNumber at={at} label={detector === 'loop' ? 'Maximum identical calls' : 'Maximum characters'} required min={1} />
    case 'url':
      return WITH_DEFAULT_URL.includes(detector)
        ? <BoundText at={at} label="URL" hint="Leave empty to use the vendor’s address." />
        : <BoundText at={at} label="URL" required hint={detector === 'judge' ? 'It receives the text and the stage by POST, and returns a score.' : 'The address of the service.'} />
    case 'timeout': return <BoundDuration at={at} label="Timeout" fallback="PT5S" options={['PT1S', 'PT2S', 'PT10S', 'PT30S', 'PT1M']} />
    case 'credential': return <BoundText at={at} label="Credential" required={!hasPolicy && WITH_REQUIRED_KEY.includes(detector)} hint="The name of the secret that holds the key." />
    case 'header': return <BoundText at={at} label="Header for the credential" placeholder={detector === 'generic-guardrail' ? 'x-api-key' : 'Authorization'} />
    case 'batchCharacters': return <BoundNumber at={at} label="Characters in a batch" hint="Short texts share a request up to this length. The default is 2000." />
    case 'commands': return <BoundCheck at={at} label="Judge only shell commands that are not routine" />
    case 'language': return <BoundText at={at} label="Language" placeholder="en" />
    case 'entities': return <BoundLines at={at} label="Entity types" hint="Enter one on each line, such as PERSON. Leave empty to find all of them." />
    case 'allowList': return <BoundLines at={at} label="Allowed values" hint="Enter one on each line. These are never a finding." />
    case 'modelName': return <BoundText at={at} label="Model" placeholder="omni-moderation-latest" />
    case 'categories': return <BoundLines at={at} label="Categories" hint="Enter one on each line, such as violence. Leave empty to use all of them." />
    case 'guardrail': return <BoundText at={at} label="Guardrail ID or ARN" required />
    case 'version': return <BoundText at={at} label="Version" required hint="A number, or DRAFT." />
    case 'params': return <BoundJson at={at} label="Parameters" hint="The service’s own parameters, as a JSON object." />
  }
}
