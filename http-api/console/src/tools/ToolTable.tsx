import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { activityColumn } from '../problems/Activity'
import { describeOwnership } from '../teams/Ownership'
import { StatusBadge } from '../ui/StatusBadge'
import { Table } from '../ui/Table'
import { ToolApproval } from './ToolApproval'
import css from './Tools.module.css'
import { RISKS, type Tool } from './toolSources'

const ROWS = 10

/** The tools of one source. */
export function ToolTable({ label, tools, empty }: { label: string; tools: Tool[]; empty: string }) {
  const [shown, setShown] = useState(ROWS)
  return (
    <div className={css.columns}>
      <Table label={label} rows={tools.slice(0, shown)} of={({ name }) => name} empty={empty}
        more={tools.length > shown ? () => setShown(shown + 4 * ROWS) : undefined} columns={[
          { name: 'Name', show: (tool) => <><Link to="/tools/$name" params={{ name: tool.name }}>{tool.name}</Link><Team tool={tool} /><Obstacle tool={tool} /></> },
          { name: 'Description', show: ({ description }) => <span className={css.summary}>{description}</span> },
          { name: 'Risk', show: ({ risk }) => RISKS[risk] },
          { name: 'Approval', show: (tool) => <ToolApproval tool={tool} /> },
          activityColumn('tool'),
        ]} />
    </div>
  )
}

const Team = ({ tool: { ownership } }: { tool: Tool }) => ownership?.team && <p className="quiet">Team {describeOwnership(ownership)}</p>

function Obstacle({ tool }: { tool: Tool }) {
  const word = tool.missingCredentials ? 'No credentials' : 'quarantined' in (tool.config ?? {}) ? 'Change not accepted' : undefined
  return word && <p><StatusBadge small state="caution" word={word} /></p>
}
