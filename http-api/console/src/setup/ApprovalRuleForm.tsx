import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Schemas } from '../api/gateway'
import { fetchAll, useList } from '../api/lists'
import { me } from '../api/reads'
import { NEW, saveResource } from '../api/save'
import { DialogForm } from '../forms/dialogs'
import { freeName } from '../ui/formValues'
import { MultiPicker } from '../ui/Picker'
import { addedTools } from './progress'

/** Creates an enforced policy that holds every call of the chosen tools until somebody approves it. */
export function ApprovalRuleForm({ done }: { done: (saved: unknown) => void }) {
  const [tools, setTools] = useState<string[]>([])
  const [approvers, setApprovers] = useState(['role:admin'])
  const all = useList('/v1/tools', 'tool:read')
  const toolChoices = [...addedTools(all), ...all].map(({ name, description }) => ({ value: name, description }))
  const roles = ['admin', ...useList('/v1/roles', 'admin:role:read').map(({ name }) => name)]
  const people = useList('/v1/keys', 'admin:key:read').map(({ principal }) => principal).filter((principal) => principal.startsWith('user:'))
  const approverChoices = [...roles.map((role) => ({ value: `role:${role}`, label: `Anyone with the role ${role}` })), ...people]
  const isLocal = useQuery(me).data?.localAdmin

  async function save() {
    if (tools.length === 0 || approvers.length === 0) throw new Error('Choose at least one tool and one approver.')
    const name = freeName('require-approval', (await fetchAll<Schemas['Policy']>('/v1/policies')).map((policy) => policy.name))
    return saveResource('/v1/policies/{name}', { params: { path: { name } }, body: { mode: 'enforce', rules: [{ id: 'ask', effect: 'ask', tools, approvers }] } }, NEW)
  }

  return (
    <DialogForm title="Require an approval" send={save} done={done}>
      <MultiPicker label="Tools" options={toolChoices} allowCustom values={tools} onChange={setTools} hint="Every call of these tools waits for a decision." />
      <MultiPicker label="Approvers" options={approverChoices} allowCustom values={approvers} onChange={setApprovers}
        hint={isLocal ? 'As the local administrator, you can also approve your own calls.' : 'Nobody can approve their own call.'} />
    </DialogForm>
  )
}
