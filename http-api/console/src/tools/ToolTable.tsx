import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { useList } from '../api/lists'
import { StatusBadge } from '../ui/StatusBadge'
import { Table } from '../ui/Table'
import { formatApprovers } from '../workflow/names'
import { approversOf } from './toolRules'
import css from './Tools.module.css'
import { RISKS, type Tool } from './toolSources'

const ROWS = 25

/** The tools of one source. */
export function ToolTable({ label, tools, empty }: { label: string; tools: Tool[]; empty: string }) {
  const [shown, setShown] = useState(ROWS)
  const policies = useList('/v1/policies', 'admin:policy:read')
  const approval = (tool: Tool) => {
    const approvers = approversOf(tool, policies)
    return approvers.length > 0 ? formatApprovers(approvers) : <span className="quiet">Set by policies</span>
  }
  return (
    <div className={css.columns}>
      <Table label={label} rows={tools.slice(0, shown)} of={({ name }) => name} empty={empty}
        more={tools.length > shown ? () => setShown(shown + 4 * ROWS) : undefined} columns={[
          { name: 'Name', show: (tool) => <><Link to="/tools/$name" params={{ name: tool.name }}>{tool.name}</Link><Obstacle tool={tool} /></> },
          { name: 'Description', show: ({ description }) => <span className={css.summary}>{description}</span> },
          { name: 'Risk', show: ({ risk }) => RISKS[risk] },
          { name: 'Approvers', show: approval },
        ]} />
    </div>
  )
}

function Obstacle({ tool }: { tool: Tool }) {
  const word = tool.missingCredentials ? 'No credentials' : 'quarantined' in tool.config ? 'Change not accepted' : undefined
  return word && <p><StatusBadge small state="caution" word={word} /></p>
}
