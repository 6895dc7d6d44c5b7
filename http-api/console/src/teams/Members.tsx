import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Schemas } from '../api/gateway'
import { fetchAll, useList } from '../api/lists'
import { useSeen } from '../api/save'
import { ActionDialog } from '../forms/ActionDialog'
import { DialogButton, DialogForm } from '../forms/dialogs'
import { FieldRow, SelectInput, TextInput } from '../forms/inputs'
import { name } from '../pages/decision'
import { Notice } from '../ui/Notice'
import { MultiPicker } from '../ui/Picker'
import { countOf } from '../ui/quantities'
import { Card, Table } from '../ui/Table'
import { useLongList } from '../ui/useLongList'
import { LowMark, useLowAmounts } from '../usage/LowBudgets'
import { isSameName, MonthSpend, useMonthUsage } from '../usage/MonthSpend'
import { describeAmount, joinAmount, PERIODS, splitAmount, toPrincipal } from './amounts'
import { changeTeam, currentLeads, type Team } from './team'

const without = (allowances: Team['allowances'], id: string) => Object.fromEntries(Object.entries(allowances).filter(([other]) => other !== id))

/** The people whom a team lists, and those of its groups whom the gateway knows from a sign-in or from SCIM. */
export function Members({ team, mayWrite }: { team: Team; mayWrite: boolean }) {
  const query = { team: team.name, limit: 500 }
  const people = useQuery({ queryKey: ['/v1/people', query], queryFn: ({ signal }) => fetchAll<Schemas['Person']>('/v1/people', query, signal) })
  const known = new Map(people.data?.map((person) => [person.id, person]))
  const listed = [...currentLeads(team), ...team.members]
  const others = [...known.keys()].filter((id) => !listed.some((it) => isSameName(it, id)))
  const all = [...new Set([...currentLeads(team), ...[...team.members, ...others].sort()])]
  const members = useLongList(all, 'Search members', (id) => `${id} ${known.get(id)?.displayName ?? ''}`, 10)
  const usage = useMonthUsage('key', { team: team.name })
  const low = useLowAmounts()
  const groupOf = (id: string) => known.get(id)?.groups.find((group) => team.groups.includes(group))
  const describe = (id: string) =>
    (known.get(id)?.status === 'disabled' ? 'Offboarded' : team.leads.includes(id) ? 'Lead' : team.members.includes(id) ? 'Listed' : `Group ${groupOf(id) ?? team.groups.join(' or ')}`)
  return (
    <Card title={countOf(all.length, 'member')} lead={`Allowance for each member: ${describeAmount(team.memberBudget)}.`} actions={mayWrite && <>
      <DialogButton button="Set the default allowance …"><AllowanceForm team={team} /></DialogButton>
      <DialogButton button="Add members …" look="plain"><AddMembersForm team={team} /></DialogButton>
    </>}>
      {people.error && <Notice tone="failure">The members of the team’s groups are missing here. {people.error.message}</Notice>}
      {members.search}
      <Table label="Members" rows={members.rows} of={(id) => id} more={members.more}
        empty={all.length > 0 ? 'No member matches this search.' : 'The team has no members yet. People of its groups appear after their first sign-in.'} columns={[
          { name: 'Member', wraps: true, show: (id) => <>{name(id)}{known.get(id)?.displayName && <p className="quiet">{known.get(id)!.displayName}</p>}</> },
          { name: 'Membership', show: describe },
          { name: 'Spent this month', figures: true, show: (id) => <MonthSpend usage={usage} of={id} /> },
          { name: 'Allowance', show: (id) => id.startsWith('user:') && <>
            {team.allowances[id] ? <b>{describeAmount(team.allowances[id])}</b> : describeAmount(team.memberBudget)}<LowMark amounts={low} team={team.name} holder={id} />
          </> },
          { name: 'Actions', acts: true, show: (id) => mayWrite && <>
            {team.members.includes(id) && !team.leads.includes(id) && (
              <ActionDialog button="Remove …" title={`Remove ${name(id)} from ${team.name}?`} act="Remove" stop
                resource={team} send={(_, seen) => changeTeam(seen, (stored) => ({ members: stored.members.filter((other) => other !== id), allowances: without(stored.allowances, id) }))}>
                <p>This member loses the team’s models and tools{team.groups.length > 0 && ', unless they are in one of its groups'}.</p>
              </ActionDialog>
            )}
            {id.startsWith('user:') && <DialogButton button="Set allowance …"><AllowanceForm team={team} person={id} /></DialogButton>}
          </> },
        ]} />
    </Card>
  )
}

function AddMembersForm({ team: shown }: { team: Team }) {
  const team = useSeen(shown)
  const [chosen, choose] = useState<string[]>([])
  const people = useList('/v1/people', 'admin:people:read').filter(({ status, teams }) => status === 'active' && !teams.includes(team.name))
  function save() {
    if (chosen.length === 0) throw new Error('Choose or type at least one person.')
    return changeTeam(team, ({ members }) => ({ members: [...new Set([...members, ...chosen.map(toPrincipal)])] }))
  }
  return (
    <DialogForm title={`Add members to ${team.name}`} act="Add" send={save}>
      <MultiPicker label="People" options={people.map(({ id, displayName }) => ({ value: id, description: displayName }))} allowCustom values={chosen} onChange={choose}
        empty="Type the name or email address with which the person signs in." />
    </DialogForm>
  )
}

/** Sets the allowance of one person or service, or the default for all members. */
export function AllowanceForm({ team: shown, person }: { team: Team; person?: string }) {
  const team = useSeen(shown)
  const [form, setForm] = useState(splitAmount(person ? team.allowances[person] : team.memberBudget))
  function save() {
    const amount = joinAmount('US dollars', form.money, form.period)
    return changeTeam(team, ({ allowances }) => (person ? { allowances: { ...without(allowances, person), ...(amount && { [person]: amount }) } } : { memberBudget: amount }))
  }
  return (
    <DialogForm title={person ? `${person.startsWith('user:') ? 'Allowance' : 'Cap'} of ${name(person)}` : 'Allowance for each member'} send={save}>
      <FieldRow>
        <TextInput label="US dollars" optional kind="number" value={form.money} onChange={(money) => setForm({ ...form, money })} />
        <SelectInput label="Period" value={form.period} options={PERIODS} onChange={(period) => setForm({ ...form, period })} />
      </FieldRow>
      <p>{person?.startsWith('service:') ? 'It limits all keys of this service. Without an amount, the service has no cap.' : person ? `Without an amount, the default applies (${describeAmount(team.memberBudget)}).` : 'Without an amount, members have no limit of their own.'} The team’s budget always applies too.</p>
    </DialogForm>
  )
}
