import { useState } from 'react'
import { useList } from '../api/lists'
import type { Seen } from '../api/save'
import { BoundMultiPicker, BoundText } from '../forms/boundInputs'
import { definitionOf, type Draft } from '../forms/draft'
import { FieldRow, SelectInput, TextInput } from '../forms/inputs'
import { ResourceDialog, useDraft, useField } from '../forms/ResourceDialog'
import { useNameChoices } from '../forms/useChoices'
import { findUnpriced, modelChoices, routeChoices } from '../models/modelCatalog'
import { useModelCatalog } from '../models/useModelCatalog'
import dialog from '../forms/Forms.module.css'
import { Notice } from '../ui/Notice'
import { abridge } from '../ui/quantities'
import { PERIODS, splitAmount, toPrincipal } from './amounts'
import { separateTeams } from './separation'
import { SeparationOffer } from './SeparationOffer'
import { saveTeam, type Team } from './team'

interface TeamFormProps { team?: Team; look?: 'plain' | 'main'; offersSeparation?: boolean; done: (saved: Team) => void; /** Runs after the team is stored, as a part of the save. */ afterSave?: () => Promise<unknown> }

/** Creates or edits a team. Only an administrator may change all of these fields. */
export function TeamForm({ team, look, offersSeparation, done, afterSave }: TeamFormProps) {
  const [separates, setSeparates] = useState(false)
  async function save(name: string, draft: Draft, seen: Seen | undefined) {
    const { members = [], leads = [] } = draft as Partial<Team>
    const saved = await saveTeam(name, { ...draft, members: members.map(toPrincipal), leads: leads.map(toPrincipal) }, seen)
    if (offersSeparation && separates) await separateTeams()
    await afterSave?.()
    return saved
  }
  return (
    <ResourceDialog noun="team" resource={team} look={look} initial={team ? definitionOf(team) : {}} save={save} done={done}>
      {offersSeparation && <SeparationOffer onChange={setSeparates} />}
      <TeamFields />
    </ResourceDialog>
  )
}

const DEARER_OPTIONS = [
  { value: 'fast', description: 'Anthropic’s fast mode' },
  { value: 'priority', description: 'The priority service tier' },
  { value: 'ultrafast', description: 'The ultrafast service tier' },
  { value: 'regional', description: 'Processing within one region' },
  { value: 'long-cache', description: 'A prompt cache of an hour or longer' },
]

function TeamFields() {
  const { models = [], budget, memberBudget } = useDraft()[0] as Partial<Team>
  const catalog = useModelCatalog()
  const people = useList('/v1/people', 'admin:people:read').filter(({ status }) => status === 'active')
  const names = people.map(({ id, displayName }) => ({ value: id, description: displayName }))
  const wholeProviders = useList('/v1/providers', 'provider:read').map(({ name }) => ({ value: `${name}/*`, description: `Every model of ${name}` }))
  const unpriced = budget || memberBudget ? findUnpriced(catalog, models) : []
  return (
    <>
      <BoundText at="/description" label="Description" />
      <BoundMultiPicker at="/groups" label="SSO groups" options={[...new Set(people.flatMap(({ groups }) => groups))].sort()} empty="Type the name of a group."
        hint="Everybody in these groups of your identity provider is a member." />
      <BoundMultiPicker at="/leads" label="Leads" options={names} empty="Type the name or email address with which the person signs in."
        hint="A lead manages the team’s members, keys and allowances." />
      <BoundMultiPicker at="/members" label="Other members" options={names} empty="Type the name or email address with which the person signs in." />
      <BoundMultiPicker at="/models" label="Models" options={[...routeChoices(catalog), ...wholeProviders, ...modelChoices(catalog)]} empty="Type PROVIDER/MODEL, or connect a provider first." />
      <BoundMultiPicker at="/tools" label="Tools" options={useNameChoices('/v1/tools')} hint="In a name, * matches any text." />
      <BoundMultiPicker at="/forbiddenOptions" label="Forbidden options" options={DEARER_OPTIONS} hint="A model call that asks for one of these is refused." />
      <BoundMultiPicker at="/notify" label="Channels for approvals" options={useNameChoices('/v1/channels')} hint="They hear of the team’s requests whose rule names no channel." />
      <AmountInput at="/budget" label="Team budget" />
      <AmountInput at="/memberBudget" label="Allowance for each member" />
      {unpriced.length > 0 && <Notice>The gateway lists no price for {abridge(unpriced, 5)}. The team’s budget counts an estimate for a hosted model, and refuses a self-hosted one. Add prices under Providers.</Notice>}
    </>
  )
}

/** The typed text goes to the gateway unchanged, which reports an amount that it cannot read. */
function AmountInput({ at, label }: { at: string; label: string }) {
  const { value, set, error } = useField<string>(at, label)
  const [form, setForm] = useState(splitAmount(value))
  const change = (next: typeof form) => {
    setForm(next)
    set(next.money.trim() === '' ? undefined : `${next.money.trim()}/${next.period}`)
  }
  return (
    <div>
      <FieldRow>
        <TextInput label={label} optional kind="number" placeholder="US dollars" value={form.money} onChange={(money) => change({ ...form, money })} />
        <SelectInput label={`Period of the ${at === '/budget' ? 'budget' : 'allowance'}`} value={form.period} options={PERIODS} onChange={(period) => change({ ...form, period })} />
      </FieldRow>
      {error && <p className={dialog.fault}>{error}</p>}
    </div>
  )
}
