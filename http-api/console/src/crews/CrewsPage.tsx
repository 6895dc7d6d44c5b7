import { Link } from '@tanstack/react-router'
import { gateway, unwrap } from '../api/gateway'
import { DraftList } from '../drafts/DraftList'
import { usePages } from '../operate/usePages'
import { isUseOnly, ownerColumn } from '../teams/Ownership'
import { ButtonLink } from '../ui/Button'
import { Page } from '../ui/Shell'
import { Card, Table } from '../ui/Table'
import { heading, joinWords } from '../workflow/names'
import { nameOf, PROCESSES } from './draft'

export default function CrewsPage() {
  const { rows, ready, more } = usePages(['/v1/crews'], (cursor, signal) => unwrap(gateway.GET('/v1/crews', { params: { query: { cursor } }, signal })))
  return (
    <Page title="Crews" lead="A crew is a team of agents and people who work on one topic." actions={<ButtonLink look="main" href="/crews/-new">New crew</ButtonLink>}>
      <Card title="All crews">
        <Table label="Crews" rows={rows} of={({ name }) => name} more={more} empty={ready ? 'No crews yet. Select “New crew” to create one.' : '…'} columns={[
          { name: 'Name', show: ({ name }) => <Link to="/crews/$name" params={{ name }}>{heading(name)}</Link> },
          { name: 'Description', show: ({ description }) => description },
          { name: 'Process', show: (crew) => !isUseOnly(crew) && PROCESSES[crew.process ?? 'sequential'] },
          { name: 'Members', show: (crew) => !isUseOnly(crew) && joinWords(crew.members.map(nameOf)) },
          ownerColumn(),
        ]} />
      </Card>
      <DraftList kind="crew" />
    </Page>
  )
}
