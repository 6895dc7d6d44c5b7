import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Schemas } from '../api/gateway'
import { fetchAll } from '../api/lists'
import { NEW } from '../api/save'
import { DialogForm } from '../forms/dialogs'
import { useApproverChoices } from '../forms/useChoices'
import { freeName } from '../ui/formValues'
import { MultiPicker, Picker } from '../ui/Picker'
import { savePolicy } from './rules'

export const STARTER_POLICY = 'coding-agents'

const MODES = [{ value: 'enforce', label: 'Enforce it now' }, { value: 'shadow', label: 'Shadow mode: only record its decisions' }]

/** Saves a copy of the gateway's policy template for coding agents, with the chosen approvers. */
export function StarterPolicyForm({ done }: { done: (saved: unknown) => void }) {
  const { data, error } = useQuery({ queryKey: ['/v1/policy-templates'], queryFn: ({ signal }) => fetchAll<Schemas['Policy']>('/v1/policy-templates', {}, signal) })
  const template = data?.find(({ name }) => name === STARTER_POLICY)
  const [approvers, setApprovers] = useState(['role:admin'])
  const [mode, setMode] = useState('enforce')
  const choices = useApproverChoices()

  async function save() {
    if (!template) throw error ?? new Error('The starter policy has not loaded yet. Try again.')
    if (approvers.length === 0) throw new Error('Choose at least one approver.')
    const name = freeName(STARTER_POLICY, (await fetchAll<Schemas['Policy']>('/v1/policies')).map((policy) => policy.name))
    const rules = template.rules.map((rule) => (rule.effect === 'ask' ? { ...rule, approvers } : rule))
    return savePolicy({ name, description: template.description, mode: mode === 'shadow' ? 'shadow' : 'enforce', rules }, NEW)
  }

  return (
    <DialogForm title="Add the starter policy for coding agents" send={save} done={done}>
      <p>{template?.description ?? error?.message ?? 'Loading …'}</p>
      <MultiPicker label="Approvers" options={choices} allowCustom values={approvers} onChange={setApprovers} hint="The agent waits while they decide." />
      <Picker label="Mode" options={MODES} value={mode} onChange={setMode} />
    </DialogForm>
  )
}
