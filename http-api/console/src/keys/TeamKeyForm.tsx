import { useState } from 'react'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { fetchAll, useList } from '../api/lists'
import { findUnpriced, modelChoices, routeChoices } from '../models/modelCatalog'
import { useModelCatalog } from '../models/useModelCatalog'
import { describeLimits, periodChoices } from '../operate/budgets'
import { DialogForm, FieldRow } from '../ui/DialogForm'
import { Notice } from '../ui/Notice'
import { MultiPicker, Picker } from '../ui/Picker'
import { CheckInput, TextInput } from '../ui/TextInput'
import { joinWords } from '../workflow/names'
import type { IssuedKey } from './NewKey'
import { findTeamBudget, planTeamKey, teamOf, type TeamKeyInput } from './teamKey'

/** Creates a key that can call only the chosen models, together with its role and its team's budget. */
export function TeamKeyForm({ done }: { done: (key: IssuedKey) => void }) {
  const [form, setForm] = useState<TeamKeyInput>({ team: '', keyName: '', models: [], money: '', period: 'P1M', refuseUnpriced: true })
  const set = <K extends keyof TeamKeyInput>(key: K) => (value: TeamKeyInput[K]) => setForm({ ...form, [key]: value })
  const catalog = useModelCatalog()
  const teams = useList('/v1/keys', 'admin:key:read').flatMap(({ principal }) => teamOf(principal) ?? [])
  const budget = findTeamBudget(useList('/v1/budgets', 'admin:budget:read'), form.team)
  const wholeProviders = useList('/v1/providers', 'provider:read').map(({ name }) => ({ value: `${name}/*`, description: `Every model of ${name}` }))
  const unpriced = findUnpriced(catalog, form.models)
  const mayRefuse = !budget && form.money.trim() !== ''
  return (
    <DialogForm title="New key for a team" act="Create key" send={() => createTeamKey(form)} done={done}>
      <FieldRow>
        <Picker label="Team" options={teams} allowCustom empty="Type the name of the first team." value={form.team} onChange={set('team')} />
        <TextInput label="Key name" optional value={form.keyName} onChange={set('keyName')} hint="Tells a team's keys apart in reports." />
      </FieldRow>
      <MultiPicker label="Models" options={[...routeChoices(catalog), ...modelChoices(catalog), ...wholeProviders]} allowCustom
        values={form.models} onChange={set('models')} empty="Type PROVIDER/MODEL, or connect a provider first." hint="The key can call these models and do nothing else." />
      {budget ? <p>The key shares the team's budget “{budget.name}”: {describeLimits(budget)}.</p> : (
        <FieldRow>
          <TextInput label="Budget in US dollars" optional kind="number" value={form.money} onChange={set('money')} hint="All keys of the team share it." />
          <Picker label="Period" options={periodChoices()} value={form.period} onChange={(period) => set('period')(period || form.period)} />
        </FieldRow>
      )}
      {unpriced.length > 0 && (
        <Notice>The gateway lists no price for {joinWords(unpriced)}. A budget in dollars cannot count such calls. Add prices on the page Providers.</Notice>
      )}
      {mayRefuse && <CheckInput checked={form.refuseUnpriced} onChange={set('refuseUnpriced')}>Refuse calls of models without a price</CheckInput>}
    </DialogForm>
  )
}

async function createTeamKey(input: TeamKeyInput): Promise<IssuedKey> {
  const [roles, budgets, keys] = await Promise.all([
    fetchAll<Schemas['Role']>('/v1/roles'), fetchAll<Schemas['Budget']>('/v1/budgets'), fetchAll<Schemas['Key']>('/v1/keys'),
  ])
  const { budget, role, key } = planTeamKey(input, { roles, budgets, keys })
  if (budget) await unwrap(gateway.PUT('/v1/budgets/{name}', { params: { path: { name: budget.name } }, body: budget.body }))
  await unwrap(gateway.PUT('/v1/roles/{name}', { params: { path: { name: role.name } }, body: role.body }))
  return { ...await unwrap(gateway.POST('/v1/keys', { body: key })), models: input.models }
}
