import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { gateway, read, unwrap } from '../api/gateway'
import { DialogForm } from '../forms/dialogs'
import { FieldRow, TextInput } from '../forms/inputs'
import { Picker } from '../ui/Picker'
import { dollars } from '../ui/runs'
import { toTotals } from './budgetDraft'
import { budgetTitle, currentUsage } from './budgets'

/** Sets what one counter of a budget has counted in its current period. */
export function BudgetCorrectionForm({ name }: { name: string }) {
  const { data, dataUpdatedAt } = useQuery({ ...read('/v1/budgets/{name}', { path: { name } }), staleTime: 0 })
  const [form, setForm] = useState({ value: '', money: '', calls: '', tokens: '', seconds: '', reason: '' })
  const set = (key: keyof typeof form) => (text: string) => setForm({ ...form, [key]: text })
  const usage = currentUsage(data?.usage ?? [], dataUpdatedAt)
  const values = usage.flatMap(({ value }) => value ?? [])
  const used = usage.find(({ value = '' }) => value === form.value)?.used

  async function save() {
    const body = { value: form.value || undefined, used: toTotals(form), reason: form.reason }
    return unwrap(gateway.POST('/v1/budgets/{name}/corrections', { params: { path: { name } }, body }))
  }

  return (
    <DialogForm title={`Correct ${budgetTitle(name).replace(/^The /, 'the ')}`} send={save}>
      <p>Enter what was really used in this period. An empty field keeps its count.</p>
      {values.length > 0 && <Picker label="Counter" options={values} value={form.value} onChange={set('value')} />}
      <FieldRow>
        <TextInput label="US dollars" optional kind="number" value={form.money} onChange={set('money')} hint={used && `Now ${dollars(used.money)}`} />
        <TextInput label="Calls" optional kind="number" value={form.calls} onChange={set('calls')} hint={used && `Now ${used.calls}`} />
        <TextInput label="Tokens" optional kind="number" value={form.tokens} onChange={set('tokens')} hint={used && `Now ${used.tokens}`} />
      </FieldRow>
      {data?.limits?.time && <TextInput label="Call time" optional kind="number" value={form.seconds} onChange={set('seconds')} hint="Seconds" />}
      <TextInput label="Reason" value={form.reason} onChange={set('reason')} hint="The audit log records it." />
    </DialogForm>
  )
}
