import { useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import type { Schemas } from '../api/gateway'
import { fetchAll } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { NEW, saveResource } from '../api/save'
import { DialogButton, DialogForm } from '../forms/dialogs'
import { useApproverChoices } from '../forms/useChoices'
import { STARTER_POLICY, StarterPolicyForm } from '../operate/StarterPolicy'
import { freeName } from '../ui/formValues'
import { SaveWarnings } from '../ui/Notice'
import { MultiPicker } from '../ui/Picker'
import { StatusBadge } from '../ui/StatusBadge'
import { Card } from '../ui/Table'
import css from './Setup.module.css'

const loadTaintRules = (signal?: AbortSignal) => fetchAll<Schemas['TaintRule']>('/v1/taint-rules', {}, signal)

/** Offers the two protections for agents that run their own tools. They are optional, so they are not steps of the set-up. */
export function OutsideAgents({ policies }: { policies: Schemas['Policy'][] }) {
  const mayRead = usePermissions()('admin:taint-rule:read')
  const taintRules = useQuery({ queryKey: ['/v1/taint-rules', 'whole'], queryFn: ({ signal }) => loadTaintRules(signal), enabled: mayRead }).data
  const [saved, setSaved] = useState<unknown>()
  const starter = policies.find(({ name }) => name === STARTER_POLICY)
  const external = taintRules?.find((rule) => rule.external)
  return (
    <Card title="Protect agents that run elsewhere" lead="Optional. Agents such as Claude Code and Codex run their own tools. The gateway can check each call before the agent receives it.">
      <SaveWarnings saved={saved} />
      <div className={css.offer}>
        <div>
          <h3>Starter policy for coding agents</h3>
          <p>It asks before risky commands, such as force pushes and reading credentials. You can edit it under <Link to="/policies">Policies</Link>.</p>
        </div>
        {starter
          ? <StatusBadge small state={starter.mode === 'shadow' ? 'caution' : 'done'} word={starter.mode === 'shadow' ? 'In shadow mode' : 'Enforced'} />
          : <DialogButton button="Add the starter policy …" look="plain"><StarterPolicyForm done={setSaved} /></DialogButton>}
      </div>
      {taintRules && (
        <div className={css.offer}>
          <div>
            <h3>Prompt injection defence</h3>
            <p>It asks before a call that a page, a file or another tool result has steered. Without it, such findings are only recorded.</p>
          </div>
          {external
            ? <StatusBadge small state="done" word={`Set by the rule ${external.name}`} />
            : <DialogButton button="Turn on the defence …" look="plain"><InjectionDefenceForm done={setSaved} /></DialogButton>}
        </div>
      )}
    </Card>
  )
}

function InjectionDefenceForm({ done }: { done: (saved: unknown) => void }) {
  const [approvers, setApprovers] = useState(['role:admin'])
  const choices = useApproverChoices()

  async function save() {
    if (approvers.length === 0) throw new Error('Choose at least one approver.')
    const name = freeName('outside-agents', (await loadTaintRules()).map((rule) => rule.name))
    const body = { description: 'Enforces injection findings for agents that run outside the gateway.', external: true, approvers }
    return saveResource('/v1/taint-rules/{name}', { params: { path: { name } }, body }, NEW)
  }

  return (
    <DialogForm title="Defend outside agents against prompt injection" send={save} done={done}>
      <p>A steered call of an outside agent then waits for a person, who sees the passage that steered it. Some harmless calls will wait too.</p>
      <MultiPicker label="Approvers" options={choices} allowCustom values={approvers} onChange={setApprovers} hint="A tool’s own approvers take precedence." />
    </DialogForm>
  )
}
