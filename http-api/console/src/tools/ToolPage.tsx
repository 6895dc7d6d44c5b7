import { useSuspenseQuery } from '@tanstack/react-query'
import { useNavigate, useParams } from '@tanstack/react-router'
import { useState } from 'react'
import { read, type Schemas } from '../api/gateway'
import { useList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { deleteResource, useSeen } from '../api/save'
import { DialogButton, DialogForm } from '../forms/dialogs'
import { CheckInput, SelectInput, TextInput } from '../forms/inputs'
import { ActivityCard } from '../problems/Activity'
import { OpenProblems } from '../problems/ProblemList'
import { describeOwnership, isUseOnly, ShareButton } from '../teams/Ownership'
import { DeleteDialog } from '../ui/DeleteDialog'
import { parseAmount } from '../ui/formValues'
import { Notice, SaveWarnings } from '../ui/Notice'
import { Page } from '../ui/Shell'
import { Card } from '../ui/Table'
import { Fields, Raw } from '../ui/Value'
import { countOf } from '../ui/quantities'
import { FailsWhenInput } from './FailsWhenInput'
import { ApproversInput } from './fields'
import { HttpRequestForm, ToolJsonDialog } from './OwnToolForms'
import { ToolApproval } from './ToolApproval'
import { approversOf, hasOwnRules, permissionFor, savePolicyRule, saveRules } from './toolRules'
import css from './Tools.module.css'
import { RISKS, sourceOf, type Tool } from './toolSources'
import { isTrusted, trustChange } from './trust'
import { TrustInput } from './TrustInputs'
import { TryTool } from './TryTool'

const OUTCOMES = { idempotent: 'Retry the call', probe: 'Check whether the call took effect', ask: 'Ask a person', fail: 'Fail the call' }
const SOURCES = { own: 'Defined by you', builtin: 'Built in', openapi: 'OpenAPI service', mcp: 'MCP server' }

/** The gateway writes a timeout, which is at most an hour, in hours, minutes and seconds. */
function secondsOf(timeout: string): number {
  const [, hours = 0, minutes = 0, seconds = 0] = /^PT(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?$/.exec(timeout) ?? []
  return 3600 * Number(hours) + 60 * Number(minutes) + Number(seconds)
}

export default function ToolPage() {
  const { name } = useParams({ strict: false }) as { name: string }
  const go = useNavigate()
  const params = { path: { name } }
  const tool = useSuspenseQuery(read('/v1/tools/{name}', params)).data
  const may = usePermissions()
  const policies = useList('/v1/policies', 'admin:policy:read')
  const approvers = approversOf(tool, policies)
  const [saved, setSaved] = useState<unknown>()
  const source = sourceOf(tool)
  const { method, path, url } = (tool.config ?? {}) as Record<string, string | undefined>
  const actions = !isUseOnly(tool) && may(permissionFor(tool)) && (
    <>
      {source.kind === 'own' && (
        <>
          <DeleteDialog kind="tool" name={name} resource={tool} remove={(seen) => deleteResource('/v1/tools/{name}', { params }, seen)} done={() => go({ to: '/tools' })} />
          <ShareButton kind="tool" name={name} ownership={tool.ownership} />
          <ToolJsonDialog tool={tool} />
          {tool.kind === 'http' && <DialogButton button="Edit request …" look="plain"><HttpRequestForm tool={tool} done={setSaved} /></DialogButton>}
        </>
      )}
      {hasOwnRules(tool) && <DialogButton button="Edit …" look="plain"><SettingsForm tool={tool} /></DialogButton>}
      <DialogButton button={approvers.length > 0 ? 'Change approval …' : 'Require approval …'} look="plain">
        <ApprovalForm tool={tool} policies={policies} done={setSaved} />
      </DialogButton>
    </>
  )
  return (
    <Page title={<span className={css.prose}>{name}</span>} lead={<span className={css.prose}>{tool.description}</span>} actions={actions}>
      <SaveWarnings saved={saved} />
      {tool.missingCredentials && <Notice>This tool has no credentials. {tool.missingCredentials}</Notice>}
      {tool.health?.circuit === 'open' && <Notice tone="failure">Calls are paused, because the last ones failed. The gateway tries again shortly.</Notice>}
      <OpenProblems filter={{ tool: name }} />
      <ActivityCard by="tool" name={name} />
      <Card title="Overview">
        <Fields value={{
          source: `${SOURCES[source.kind]} ${source.name}`,
          ...((path ?? url) && { request: `${method?.toUpperCase() ?? ''} ${path ?? url}`.trim() }),
          risk: RISKS[tool.risk],
          ...(!isUseOnly(tool) && { results: isTrusted(tool) ? 'Trusted, because outsiders cannot write to them' : 'Untrusted' }),
          ...(tool.failsWhen && { failsWhen: tool.failsWhen }),
          ...(tool.confirm && { confirmation: 'The end user confirms each call, before any approval' }),
          ...(tool.ownership && { team: describeOwnership(tool.ownership) }),
          ...(!isUseOnly(tool) && { ifTheOutcomeIsUnknown: OUTCOMES[tool.onUnknownOutcome], timeout: countOf(secondsOf(tool.timeout), 'second') }),
        }} />
      </Card>
      <Card title="Approval" lead="A guardrail or the defence against prompt injection can also hold a single call."><ToolApproval tool={tool} /></Card>
      {may(`tool:${name}:call`) && <TryTool key={name} tool={tool} />}
      <Card title="Definition">
        <div className={css.changes}>
          <details><summary>Schema of the arguments</summary><Raw value={tool.parameters} /></details>
          {tool.result && <details><summary>Schema of the result</summary><Raw value={tool.result} /></details>}
          {!isUseOnly(tool) && <details><summary>Configuration</summary><Raw value={tool.config} /></details>}
        </div>
      </Card>
    </Page>
  )
}

function ApprovalForm({ tool: shown, policies, done }: { tool: Tool; policies: Schemas['Policy'][]; done: (saved: unknown) => void }) {
  const tool = useSeen(shown)
  const seenPolicies = useSeen(policies)
  const current = approversOf(tool, seenPolicies)
  const [isRequired, setRequired] = useState(true)
  const [approvers, setApprovers] = useState(current)
  const repaired = tool.approval?.repairArguments ?? false
  const [repairs, setRepairs] = useState(repaired)
  function save() {
    if (isRequired && approvers.length === 0) throw new Error('Choose at least one approver.')
    if (!hasOwnRules(tool)) return savePolicyRule(tool, isRequired ? approvers : [], seenPolicies)
    return saveRules(tool, { approvers: isRequired ? approvers : [], ...(repairs !== repaired && { approval: { ...tool.approval, repairArguments: repairs } as Schemas['ApprovalPolicy'] }) })
  }
  return (
    <DialogForm title={`Approval for ${tool.name}`} send={save} done={done}>
      {current.length > 0
        ? <CheckInput checked={isRequired} onChange={setRequired}>Every call waits for an approval</CheckInput>
        : <p>Every call will wait until an approver has decided.</p>}
      {isRequired && <ApproversInput values={approvers} onChange={setApprovers} />}
      {isRequired && hasOwnRules(tool) && <CheckInput checked={repairs} onChange={setRepairs}>Let approvers repair arguments that break the schema</CheckInput>}
    </DialogForm>
  )
}

function SettingsForm({ tool: shown }: { tool: Tool }) {
  const tool = useSeen(shown)
  const [risk, setRisk] = useState(tool.risk)
  const confirmed = tool.confirm ?? false
  const [confirm, setConfirm] = useState(confirmed)
  const [failsWhen, setFailsWhen] = useState(tool.failsWhen ?? '')
  const [trusted, setTrusted] = useState(isTrusted(tool))
  const [seconds, setSeconds] = useState(String(secondsOf(tool.timeout)))
  function save() {
    // An unchanged value is not stored, so that the tool keeps following its service or server.
    const timeout = parseAmount('Timeout in seconds', seconds) ?? 0
    return saveRules(tool, {
      ...(risk !== tool.risk && { risk }),
      ...trustChange(tool, trusted),
      ...(confirm !== confirmed && { confirm }),
      ...(timeout !== secondsOf(tool.timeout) && { timeout: `PT${timeout}S` }),
      ...(failsWhen !== (tool.failsWhen ?? '') && { failsWhen: failsWhen.trim() || undefined }),
    })
  }
  return (
    <DialogForm title={`Edit ${tool.name}`} send={save}>
      <SelectInput label="Risk" value={risk} options={RISKS} onChange={setRisk} hint="Choose “Read-only” only if a call changes nothing and may be repeated." />
      <TrustInput trusted={trusted} onChange={setTrusted} />
      <TextInput label="Timeout in seconds" kind="number" value={seconds} onChange={setSeconds} />
      <FailsWhenInput value={failsWhen} onChange={setFailsWhen} />
      <CheckInput checked={confirm} onChange={setConfirm}>The end user confirms each call, so only an agent in a chat can make it</CheckInput>
    </DialogForm>
  )
}
