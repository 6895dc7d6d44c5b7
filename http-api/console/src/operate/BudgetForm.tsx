import { useState } from 'react'
import type { Schemas } from '../api/gateway'
import { useList } from '../api/lists'
import { saveResource, useSeen } from '../api/save'
import { DialogForm } from '../forms/dialogs'
import { CheckInput, FieldRow, MoreFields, SelectInput, TextInput } from '../forms/inputs'
import { teamOf } from '../keys/keyBudgets'
import { modelChoices } from '../models/modelCatalog'
import { useModelCatalog } from '../models/useModelCatalog'
import { parseName } from '../ui/formValues'
import { MultiPicker, Picker } from '../ui/Picker'
import { plainInterval } from '../ui/quantities'
import { hasTimeZone, toBudget, toDraft, type BudgetDraft } from './budgetDraft'
import { describeScope, periodChoices } from './budgets'
import { scopesOf, useScopeChoices } from './useScopeChoices'

const EACH = ['team', 'person', 'key', 'endUser', 'tag', 'model', 'agent', 'tool', 'namespace', 'run']
  .map((kind) => ({ value: `${kind}:*`, label: `${describeScope({ [kind]: '*' })} separately` }))

const UNPRICED = { report: 'Allow and report', estimate: 'Allow only at an estimated price', refuse: 'Refuse' }

/** Creates or edits a budget. */
export function BudgetForm({ budget: shown, done }: { budget?: Schemas['Budget']; done: (saved: unknown) => void }) {
  const budget = useSeen(shown)
  const [initial] = useState(() => toDraft(budget))
  const [form, setForm] = useState(initial)
  const set = <K extends keyof BudgetDraft>(key: K) => (value: BudgetDraft[K]) => setForm({ ...form, [key]: value })
  const principals = useList('/v1/keys', 'admin:key:read').map(({ principal }) => principal)
  const models = modelChoices(useModelCatalog()).map(({ value }) => value)
  const scopes = [...scopesOf('team', principals.map(teamOf)), ...scopesOf('key', principals), ...EACH, ...scopesOf('model', models), ...useScopeChoices('person')]
  const channels = useList('/v1/channels', 'admin:channel:read').map(({ name }) => name)
  const intervals = ['PT1S', 'PT1M', 'PT1H', initial.ratePer].map((value) => ({ value, label: plainInterval(value) }))
  const restarts = budget && (form.period !== initial.period || form.timeZone !== initial.timeZone)

  async function save() {
    const name = parseName('Name', form.name)
    const body = toBudget(form, budget)
    return saveResource('/v1/budgets/{name}', { params: { path: { name } }, body }, budget)
  }

  return (
    <DialogForm title={budget ? `Edit ${budget.name}` : 'New budget'} send={save} done={done}>
      {!budget && <TextInput label="Name" value={form.name} onChange={set('name')} />}
      <MultiPicker label="Scope" optional options={scopes} allowCustom values={form.scope} onChange={set('scope')}
        hint="A call counts if it matches all entries. Without an entry, every call counts." />
      <FieldRow>
        <TextInput label="US dollars" optional kind="number" value={form.money} onChange={set('money')} />
        <TextInput label="Calls" optional kind="number" value={form.calls} onChange={set('calls')} />
        <TextInput label="Tokens" optional kind="number" value={form.tokens} onChange={set('tokens')} />
      </FieldRow>
      <FieldRow>
        <Picker label="Period" options={periodChoices(initial.period)} value={form.period} onChange={(period) => set('period')(period || form.period)}
          hint={restarts && 'Counting restarts if the period now begins at another time.'} />
        {hasTimeZone(form.period) && (
          <Picker label="Time zone" optional placeholder="UTC" options={['UTC', ...Intl.supportedValuesOf('timeZone')]} allowCustom value={form.timeZone} onChange={set('timeZone')} />
        )}
      </FieldRow>
      <MoreFields title="Rate limit, warnings and more" open={!!(budget?.rate || budget?.concurrency || budget?.warn)}>
        <FieldRow>
          <TextInput label="Rate limit" optional kind="number" value={form.rateCalls} onChange={set('rateCalls')} hint="Number of calls" />
          <TextInput label="Token rate" optional kind="number" value={form.rateTokens} onChange={set('rateTokens')} hint="Uncached tokens" />
          <Picker label="Per" options={intervals} value={form.ratePer} onChange={(per) => set('ratePer')(per || form.ratePer)} />
        </FieldRow>
        <FieldRow>
          <TextInput label="At once" optional kind="number" value={form.concurrency} onChange={set('concurrency')} hint="Calls in flight" />
          <TextInput label="Call time" optional kind="number" value={form.seconds} onChange={set('seconds')} hint="Seconds per period" />
        </FieldRow>
        <FieldRow>
          <MultiPicker label="Channels to warn" optional options={channels} empty="Create one on the page Channels." values={form.channels} onChange={set('channels')} />
          <TextInput label="Warn at" optional kind="number" placeholder="80" value={form.percent} onChange={set('percent')} hint="Percent of a limit" />
        </FieldRow>
        <SelectInput label="Models without a price" options={UNPRICED} value={form.unpriced} onChange={set('unpriced')} />
        <CheckInput checked={form.wait} onChange={set('wait')}>Let workflows and agents wait at the limit instead of failing</CheckInput>
      </MoreFields>
    </DialogForm>
  )
}
