import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, unwrap } from '../api/gateway'
import { useViewer } from '../api/viewer'
import { ActionDialog } from '../forms/ActionDialog'
import { DialogButton } from '../forms/dialogs'
import { MoreFields } from '../forms/inputs'
import { ClientSnippets } from '../keys/ClientSnippets'
import { IssuedKeyCard } from '../keys/IssuedKeyCard'
import { describeLifetime, LastUse } from '../keys/KeyTable'
import type { IssuedKey } from '../keys/NewKey'
import { usePages } from '../operate/usePages'
import { name } from '../pages/decision'
import { ButtonLink } from '../ui/Button'
import { formatCaller } from '../ui/plainWords'
import { Page } from '../ui/Shell'
import { Card, Table } from '../ui/Table'
import { timestamp } from '../ui/time'
import { SpendingSummary } from '../usage/SpendingSummary'
import { heading, joinWords } from '../workflow/names'
import { PersonalKeyForm } from './PersonalKeyForm'
import { SignedInClients } from './SignedInClients'

const ROWS_PER_PAGE = 15
const PAGES_OF_CONTENT: Record<string, string> = { thread: '/threads', run: '/runs' }

export default function AccountPage() {
  const { principal, teams, roles, isPerson, separation, groupsNotice } = useViewer()
  const [issued, setIssued] = useState<IssuedKey>()
  const ownRoles = roles.filter((role) => !role.startsWith('team:'))
  const lead = [
    `You are signed in as ${formatCaller(principal)}.`,
    teams.length > 0 ? `Your teams: ${joinWords(teams.map((team) => (team.lead ? `${team.name} (lead)` : team.name)))}.` : 'You are not in a team.',
    groupsNotice,
    ownRoles.length > 0 && `Your roles: ${joinWords(ownRoles)}.`,
  ].filter(Boolean).join(' ')
  return (
    <Page title="Your account" lead={lead} actions={<>
      <ButtonLink href="/connections">Your connections</ButtonLink>
      {isPerson && <DialogButton button="New personal key …" look="main"><PersonalKeyForm done={setIssued} /></DialogButton>}
    </>}>
      <IssuedKeyCard issued={issued} hide={() => setIssued(undefined)} />
      <SpendingSummary title="Your spending" filters={{ key: principal }} budgets={{ mine: true }} />
      {isPerson && <><PersonalKeys /><SignedInClients /><Readings isSeparated={separation === 'teams'} /></>}
    </Page>
  )
}

function PersonalKeys() {
  const keys = usePages(['/v1/me/keys'], (cursor, signal) => unwrap(gateway.GET('/v1/me/keys', { params: { query: { limit: ROWS_PER_PAGE, cursor } }, signal })))
  return (
    <Card title="Your keys">
      <Table label="Your keys" rows={keys.rows} of={({ id }) => id} more={keys.more} empty={keys.ready ? 'You have no key yet. Select “New personal key” to create one.' : 'Loading …'} columns={[
        { name: 'Name', wraps: true, show: (key) => <>{key.name ?? key.id}<p className="quiet">{describeLifetime(key)}</p></> },
        { name: 'Team that pays', show: ({ team }) => team ?? <span className="quiet">Not fixed</span> },
        { name: 'Last used', show: (key) => <LastUse {...key} /> },
        { name: 'Actions', acts: true, show: (key) => (
          <ActionDialog button="Revoke …" title={`Revoke ${key.name ?? key.id}?`} act="Revoke key" stop
            send={() => unwrap(gateway.DELETE('/v1/me/keys/{id}', { params: { path: { id: key.id } } }))}><p>Every program that uses this key stops working.</p></ActionDialog>
        ) },
      ]} />
      <MoreFields title="Settings for each client"><ClientSnippets /></MoreFields>
    </Card>
  )
}

function Readings({ isSeparated }: { isSeparated: boolean }) {
  const readings = usePages(['/v1/me/readings'], (cursor, signal) => unwrap(gateway.GET('/v1/me/readings', { params: { query: { limit: ROWS_PER_PAGE, cursor } }, signal })))
  const lead = isSeparated
    ? 'Only administrators and auditors can open your threads, sessions and runs. Each time they do, it is listed here.'
    : 'Teams are not separated on this gateway. Everybody with the permission can open your threads, sessions and runs, and that is not listed here.'
  return (
    <Card title="Who read your content" lead={lead}>
      <Table label="Readings of your content" rows={readings.rows} of={({ at, reader, id }) => `${at} ${reader} ${id}`} more={readings.more}
        empty={readings.ready ? 'No reading is recorded.' : 'Loading …'} columns={[
          { name: 'Reader', wraps: true, show: ({ reader }) => name(reader) },
          { name: 'Time', show: ({ at }) => timestamp(at) },
          { name: 'Content', wraps: true, show: ({ kind, id }) => (
            <div>{heading(kind)} {PAGES_OF_CONTENT[kind] ? <Link to={`${PAGES_OF_CONTENT[kind]}/${encodeURIComponent(id)}` as never}>{id}</Link> : id}</div>
          ) },
        ]} />
    </Card>
  )
}
