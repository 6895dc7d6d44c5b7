import { Link } from '@tanstack/react-router'
import { gateway, got } from '../api/gateway'
import { usePages } from '../operate/usePages'
import { Page } from '../ui/Shell'
import { Board, Table } from '../ui/Table'
import { heading, several } from '../workflow/names'
import { AgentForm } from './AgentForm'

export default function AgentsPage() {
  const { rows, ready, more } = usePages(['/v1/agents'], (cursor, signal) => got(gateway.GET('/v1/agents', { params: { query: { cursor } }, signal })))
  return (
    <Page title="Agents" lead="Who works here beside people, and what they have at hand." actions={<AgentForm />}>
      <Board title="All agents">
        <Table label="Agents" rows={rows} of={({ name }) => name} more={more} empty={ready ? 'There is none yet.' : '…'} columns={[
          { name: 'Name', show: ({ name }) => <Link to="/agents/$name" params={{ name }}>{heading(name)}</Link> },
          { name: 'What it does', show: ({ role, goal }) => role ?? goal },
          { name: 'Tools', show: ({ tools = [] }) => (tools.length ? several(tools) : <span className="quiet">none</span>) },
          { name: 'Model', show: ({ model }) => model },
        ]} />
      </Board>
    </Page>
  )
}
