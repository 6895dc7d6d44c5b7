import type { Schemas } from '../api/gateway'
import { saveResource } from '../api/save'
import { ActionDialog } from '../forms/ActionDialog'
import { timeInWords } from './retention'

const TIMES = ['P7D', 'P30D', 'P90D', 'P180D', 'P365D', 'forever']

/** Asks for the retention time of model calls. It suggests none, because the choice deletes data. */
export function RetentionForm({ retention, look }: { retention: Schemas['Retention']; look: 'main' | 'plain' }) {
  const chosen = retention.modelCalls
  const choices = [...new Set(chosen ? [...TIMES, chosen] : TIMES)].map((value) => ({ value, label: value === 'forever' ? 'Forever' : timeInWords(value) }))
  return (
    <ActionDialog button={chosen ? 'Change the time …' : 'Choose a time …'} title="How long are model calls kept?" act="Save" look={look}
      fields={[{ name: 'modelCalls', label: 'Retention time', needed: true, value: chosen ?? '', choices }]}
      resource={retention} send={({ modelCalls }, seen) => saveResource('/v1/audit/retention', { body: { modelCalls: modelCalls! } }, seen)}>
      <p>Older calls are deleted permanently with their prompts and responses, including those that are already stored. Usage totals, the cases of suites and calls under a legal hold remain.</p>
    </ActionDialog>
  )
}
