import { useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, read, unwrap } from '../api/gateway'
import { ActionDialog } from '../forms/ActionDialog'
import { Picker } from '../ui/Picker'
import type { Run } from './describe'

/** Moves a run to another version of its workflow. */
export function MigrateButton({ run }: { run: Run }) {
  const { namespace, name } = run.workflow
  const [workflowVersion, setVersion] = useState('')
  const deployed = useQuery(read('/v1/workflows/{namespace}/{name}', { path: { namespace, name }, query: { limit: 500 } })).data?.items ?? []
  const versions = deployed.map(({ version }) => version).filter((version) => version !== run.workflow.version)
  const migrate = () => unwrap(gateway.POST('/v1/runs/{id}/migrate', { params: { path: { id: run.id } }, body: { workflowVersion, dryRun: false } }))
  return (
    <ActionDialog button="Migrate …" title="Migrate this run to another version?" act="Migrate run" send={migrate} ready={workflowVersion !== ''}>
      <p>The steps that have run must be the same in the other version. A failed run continues when you retry it afterwards.</p>
      {versions.length > 0
        ? <Picker label="Workflow version" options={versions} value={workflowVersion} onChange={setVersion} />
        : <p>This workflow has no other version. <Link to="/workflows/$namespace/$name" params={{ namespace, name }}>Edit the workflow</Link> and publish one first.</p>}
    </ActionDialog>
  )
}
