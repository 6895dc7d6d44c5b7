import { Link } from '@tanstack/react-router'
import { gateway, got } from '../api/gateway'
import { usePages } from '../operate/usePages'
import { ButtonLink } from '../ui/Button'
import { Page } from '../ui/Shell'
import { Board, Table } from '../ui/Table'
import { heading, several } from '../workflow/names'
import { nameOf, PROCESSES } from './draft'

export default function CrewsPage() {
  const { rows, ready, more } = usePages(['/v1/crews'], (cursor, signal) => got(gateway.GET('/v1/crews', { params: { query: { cursor } }, signal })))
  return (
    <Page title="Crews" lead="Agents and people who work on a topic together." actions={<ButtonLink look="main" href="/crews/-new">New crew</ButtonLink>}>
      <Board title="All crews">
        <Table label="Crews" rows={rows} of={({ name }) => name} more={more} empty={ready ? 'There is none yet.' : '…'} columns={[
          { name: 'Name', show: ({ name }) => <Link to="/crews/$name" params={{ name }}>{heading(name)}</Link> },
          { name: 'What it is for', show: ({ description }) => description },
          { name: 'How they work', show: ({ process = 'sequential' }) => PROCESSES[process] },
          { name: 'Members', show: ({ members }) => several(members.map(nameOf)) },
        ]} />
      </Board>
    </Page>
  )
}
