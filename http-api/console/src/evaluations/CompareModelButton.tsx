import { useNavigate } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, unwrap } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { DialogButton, DialogForm } from '../forms/dialogs'
import { FieldRow, TextInput } from '../forms/inputs'
import { modelChoices, routeChoices } from '../models/modelCatalog'
import { useModelCatalog } from '../models/useModelCatalog'
import { parseAmount } from '../ui/formValues'
import { Picker } from '../ui/Picker'

/** Starts a comparison of another model on a thread. The comparison runs in a job, so it needs the permission to open one. */
export default function CompareModelButton({ thread, label = 'Would a cheaper model do?' }: { thread: string; label?: string }) {
  return usePermissions()('mcp:write') && <DialogButton button={label} look="plain"><CompareModelForm thread={thread} /></DialogButton>
}

function CompareModelForm({ thread }: { thread: string }) {
  const navigate = useNavigate()
  const catalog = useModelCatalog()
  const [model, setModel] = useState('')
  const [budget, setBudget] = useState('1')
  const [turns, setTurns] = useState('200')
  const send = () => {
    if (model.trim() === '') throw new Error('Fill in “Model”.')
    const body = { model: model.trim(), budget: parseAmount('Budget in dollars', budget), maxTurns: parseAmount('Most turns', turns, 'whole') ?? 200 }
    return unwrap(gateway.POST('/v1/threads/{id}/model-comparisons', { params: { path: { id: thread } }, body }))
  }
  return (
    <DialogForm title="Would a cheaper model do?" act="Compare" send={send} labels={{ maxTurns: 'Most turns' }} done={({ id }) => void navigate({ to: '/model-comparisons/$id', params: { id } })}>
      <p>Each recorded request of this thread is sent to the other model, and its tool calls are compared with the recorded ones. No tool is executed.</p>
      <Picker label="Model" allowCustom options={[...routeChoices(catalog), ...modelChoices(catalog)]} value={model} onChange={setModel} />
      <FieldRow>
        <TextInput label="Budget in dollars" optional kind="number" value={budget} onChange={setBudget} hint="Clear it for a model without a price." />
        <TextInput label="Most turns" kind="number" value={turns} onChange={setTurns} />
      </FieldRow>
    </DialogForm>
  )
}
