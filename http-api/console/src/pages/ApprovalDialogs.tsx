import { useState } from 'react'
import { randomId, gateway, unwrap } from '../api/gateway'
import { NEW, saveResource } from '../api/save'
import { ActionDialog } from '../forms/ActionDialog'
import { CheckInput, TextInput } from '../forms/inputs'
import { ExactText, InvisibleCharacterWarning } from '../ui/ExactText'
import { holdsInvisible, withVisibleCodes } from '../ui/invisible'
import { SaveWarnings } from '../ui/Notice'
import { Value } from '../ui/Value'
import { heading } from '../workflow/names'
import { agentOf, type Approval, type Arguments } from './decision'

/** Delegates the decision to another user. The two users share one vote. */
export function Delegate({ approval }: { approval: Approval }) {
  const [to, setTo] = useState('')
  const [reason, setReason] = useState('')
  const hand = () => unwrap(gateway.POST('/v1/approvals/{id}/delegations', { params: { path: { id: approval.id } }, body: { to: to.includes(':') ? to.trim() : `user:${to.trim()}`, ...(reason.trim() && { reason: reason.trim() }) } }))
  return (
    <ActionDialog button="Delegate …" title="Delegate this approval" act="Delegate" send={hand} ready={to.trim() !== ''}>
      <TextInput label="User" placeholder="carol" value={to} onChange={setTo} />
      <TextInput label="Reason" optional kind="prose" value={reason} onChange={setReason} />
    </ActionDialog>
  )
}

/** Creates a standing grant, which approves matching calls in advance for a limited time. */
export function StandingGrant({ approval }: { approval: Approval }) {
  const given = (approval.arguments ?? {}) as Arguments
  const [free, setFree] = useState<string[]>([])
  const [onlyRequester, setOnlyRequester] = useState(true)
  const principal = approval.local && onlyRequester ? approval.requestedBy : undefined
  const [days, setDays] = useState('7')
  const [reason, setReason] = useState('')
  const [saved, setSaved] = useState<unknown>()
  const grant = () => saveResource('/v1/grants/{name}', { params: { path: { name: `${approval.tool!.replace(/[^\w.-]/g, '-').slice(0, 100)}-${randomId().slice(0, 6)}` } }, body: {
    ...(approval.local ? { localTool: approval.tool!, principal } : { tool: approval.tool! }), until: new Date(Date.now() + Number(days) * 86_400_000).toISOString(), ...(reason.trim() && { reason: reason.trim() }),
    agent: agentOf(approval),
    arguments: Object.fromEntries(Object.entries(given).map(([key, value]) => [key, free.includes(key) ? {} : { const: value }])) as never,
  } }, NEW)
  return <>
    <ActionDialog button="Approve in advance …" title={`Approve ${approval.tool} in advance?`} act="Create grant" send={grant} done={setSaved} ready={Number(days) > 0 && Number(days) <= 365}>
      <p className="quiet">
        Matching calls by {principal ?? agentOf(approval) ?? 'any caller'}{approval.local && ', in any folder,'} will not require this approval until the grant expires. {approval.local ? 'Guardrails' : 'Policies, guardrails'} and taint rules can still ask. This request stays open.
      </p>
      <InvisibleCharacterWarning value={given} />
      {approval.local && (
        <CheckInput checked={onlyRequester} onChange={() => setOnlyRequester(!onlyRequester)}>
          <span>Only for {approval.requestedBy}</span>
        </CheckInput>
      )}
      <fieldset>
        <legend>Only with these arguments</legend>
        {Object.entries(given).map(([key, value]) => (
          <CheckInput key={key} checked={!free.includes(key)} onChange={() => setFree(free.includes(key) ? free.filter((other) => other !== key) : [...free, key])}>
            <span>
              {withVisibleCodes(heading(key))}:{' '}
              {free.includes(key) ? <i>any value</i> : approval.local || holdsInvisible(value) ? <ExactText value={value} /> : <Value value={value} depth={3} />}
            </span>
          </CheckInput>
        ))}
      </fieldset>
      <TextInput label="Valid for (days)" kind="number" value={days} onChange={setDays} />
      <TextInput label="Reason" optional kind="prose" value={reason} onChange={setReason} />
    </ActionDialog>
    <SaveWarnings saved={saved} />
  </>
}
