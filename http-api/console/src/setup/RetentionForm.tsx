import { gateway, unwrap } from '../api/gateway'
import { ActionDialog } from '../forms/ActionDialog'
import { timeInWords } from './retention'

const TIMES = ['P7D', 'P30D', 'P90D', 'P180D', 'P365D', 'forever']

/** Asks for the retention time of model calls. It suggests none, because the choice deletes data. */
export function RetentionForm({ chosen, look }: { chosen: string | undefined; look: 'main' | 'plain' }) {
  const choices = [...new Set(chosen ? [...TIMES, chosen] : TIMES)].map((value) => ({ value, label: value === 'forever' ? 'Forever' : timeInWords(value) }))
  return (
    <ActionDialog button={chosen ? 'Change the time …' : 'Choose a time …'} title="How long are model calls kept?" act="Save" look={look}
      fields={[{ name: 'modelCalls', label: 'Retention time', needed: true, value: chosen ?? '', choices }]}
      send={({ modelCalls }) => unwrap(gateway.PUT('/v1/audit/retention', { body: { modelCalls: modelCalls! } }))}>
      <p>Older calls are deleted permanently with their prompts and responses, including those that are already stored. Usage totals, the cases of suites and calls under a legal hold remain.</p>
    </ActionDialog>
  )
}
