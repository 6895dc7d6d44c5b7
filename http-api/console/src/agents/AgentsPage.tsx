import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, unwrap } from '../api/gateway'
import { DraftList } from '../drafts/DraftList'
import { usePages } from '../operate/usePages'
import { activityColumn } from '../problems/Activity'
import { isUseOnly, ownerColumn } from '../teams/Ownership'
import { SaveWarnings } from '../ui/Notice'
import { Page } from '../ui/Shell'
import { Card, Table } from '../ui/Table'
import { heading, joinWords } from '../workflow/names'
import { AgentForm } from './AgentForm'

export default function AgentsPage() {
  const { rows, ready, more } = usePages(['/v1/agents'], (cursor, signal) => unwrap(gateway.GET('/v1/agents', { params: { query: { cursor } }, signal })))
  const [saved, setSaved] = useState<unknown>()
  return (
    <Page title="Agents" lead="Each agent combines a model, instructions and the tools that it can call." actions={<AgentForm done={setSaved} />}>
      <SaveWarnings saved={saved} />
      <Card title="All agents">
        <Table label="Agents" rows={rows} of={({ name }) => name} more={more} empty={ready ? 'No agents yet. Select “New agent” to create one.' : '…'} columns={[
          { name: 'Name', show: ({ name }) => <Link to="/agents/$name" params={{ name }}>{heading(name)}</Link> },
          { name: 'Role', show: ({ role, goal }) => role ?? goal },
          { name: 'Tools', show: (agent) => (agent.tools?.length ? joinWords(agent.tools) : !isUseOnly(agent) && <span className="quiet">None</span>) },
          { name: 'Model', show: ({ model }) => model },
          activityColumn('agent'),
          ownerColumn(),
        ]} />
      </Card>
      <DraftList kind="agent" />
    </Page>
  )
}
