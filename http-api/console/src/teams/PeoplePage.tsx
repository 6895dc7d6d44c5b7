import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { useList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { useViewer } from '../api/viewer'
import { ActionDialog } from '../forms/ActionDialog'
import { DialogButton } from '../forms/dialogs'
import { SelectInput } from '../forms/inputs'
import { usePages } from '../operate/usePages'
import { name } from '../pages/decision'
import { Button } from '../ui/Button'
import { Picker } from '../ui/Picker'
import { SearchBox } from '../ui/SearchBox'
import { Page } from '../ui/Shell'
import { StatusBadge } from '../ui/StatusBadge'
import { Card, Table, Toolbar } from '../ui/Table'
import { moment } from '../ui/time'
import { useAddress } from '../ui/useAddress'
import { OffboardForm, OwnedThings } from './Offboarding'

type Person = Schemas['Person']

const PEOPLE_PER_PAGE = 20
const STATUSES = { '': 'Everybody', active: 'Active', disabled: 'Offboarded' }

export default function PeoplePage() {
  const [filters, change] = useAddress(['q', 'team', 'status'])
  const people = usePages(['/v1/people', filters], (cursor, signal) =>
    unwrap(gateway.GET('/v1/people', { params: { query: { ...filters, status: filters.status as Person['status'], limit: PEOPLE_PER_PAGE, cursor } }, signal })))
  const teams = useList('/v1/teams', 'admin:team:read').map((team) => team.name)
  const { principal } = useViewer()
  const mayWrite = usePermissions()('admin:people:write')
  const [offboarded, setOffboarded] = useState<Person>()
  const empty = Object.keys(filters).length > 0 ? 'Nobody matches these filters.' : 'Nobody is listed yet.'
  const action = ({ id, status }: Person) => (status === 'active'
    ? <DialogButton button="Offboard …"><OffboardForm id={id} done={setOffboarded} /></DialogButton>
    : (
      <ActionDialog button="Restore access …" title={`Restore the access of ${name(id)}?`} act="Restore access" done={() => setOffboarded(undefined)}
        send={() => unwrap(gateway.POST('/v1/people/{id}/enable', { params: { path: { id } } }))}><p>The person can sign in again. Their former keys stay revoked.</p></ActionDialog>
    ))
  return (
    <Page title="People" lead="A person appears at their first sign-in, through SCIM, or when a team lists them.">
      {offboarded && (
        <div role="status" ref={(element) => element?.scrollIntoView({ block: 'nearest' })}>
          <Card title={`${name(offboarded.id)} has no access any more`} lead="The keys are revoked. Schedules and unfinished runs go on, so hand them over or stop them."
            actions={<Button look="quiet" onPress={() => setOffboarded(undefined)}>Hide</Button>}><OwnedThings person={offboarded} /></Card>
        </div>
      )}
      <Toolbar>
        <SearchBox label="Search people" placeholder="Name or email address" words={filters.q ?? ''} find={(q) => change({ q })} />
        <Picker label="Team" placeholder="Any" options={teams} allowCustom value={filters.team ?? ''} onChange={(team) => change({ team })} />
        <SelectInput label="Status" value={(filters.status ?? '') as ''} options={STATUSES} onChange={(status) => change({ status })} />
      </Toolbar>
      <Card title="By name">
        <Table label="People" rows={people.rows} of={({ id }) => id} more={people.more} empty={people.ready ? empty : 'Loading …'} columns={[
          { name: 'Person', wraps: true, show: ({ id, displayName }) => <><Link to="/usage" search={{ person: id, by: 'model' } as never}>{name(id)}</Link>{displayName && <p className="quiet">{displayName}</p>}</> },
          { name: 'Teams', show: (person) => (
            <div>{person.teams.map((team, i) => <span key={team}>{i > 0 && ', '}<Link to="/teams/$name" params={{ name: team }}>{team}</Link>{person.leads.includes(team) && ' (lead)'}</span>)}</div>
          ) },
          { name: 'Last sign-in', show: ({ lastSignInAt }) => (lastSignInAt ? moment(lastSignInAt) : <span className="quiet">None by SSO</span>) },
          { name: 'Status', show: ({ status }) => <StatusBadge small state={status === 'active' ? 'done' : 'skipped'} word={STATUSES[status]} /> },
          { name: 'Actions', acts: true, show: (person) => mayWrite && person.id !== principal && action(person) },
        ]} />
      </Card>
    </Page>
  )
}
