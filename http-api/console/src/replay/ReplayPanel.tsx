import { useNavigate } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import SaveToSuite from '../suites/SaveToSuite'
import { CommandLine } from '../ui/CommandLine'
import { DialogButton, DialogForm } from '../ui/DialogForm'
import { BUILT_IN_NAMESPACE } from '../ui/runs'
import { Card } from '../ui/Table'
import css from './Replay.module.css'
import { DEFAULT_OPTIONS, ReplayModelFields } from './ReplayModelFields'

/** Offers the ways to use a recorded run as a test. */
export default function ReplayPanel({ run }: { run: Schemas['Run'] }) {
  const may = usePermissions()
  const { namespace, name } = run.workflow
  const job = namespace === BUILT_IN_NAMESPACE && name === 'job' ? run.labels.job : undefined
  const canRestart = (namespace !== BUILT_IN_NAMESPACE || name === 'ask-agent') && !!run.endedAt && may('run:start')
  if (!job && !canRestart) return null
  return (
    <Card title="Test a change" lead={job
      ? 'Run your changed agent against this recording. No gateway tool is executed.'
      : 'Run the newest version with the same input. The recording answers its tool calls.'}>
      {job && <CommandLine words={['signalbox', 'replay', job, '--', 'YOUR_COMMAND']} />}
      <div className={css.buttons}>
        {canRestart && <DialogButton button="Replay …" look="plain"><ReplayForm id={run.id} /></DialogButton>}
        {job && <SaveToSuite what="this job" sources={{ jobs: [job] }} />}
        {namespace === 'crews' && <SaveToSuite what="this run" sources={{ runs: [run.id] }} />}
      </div>
    </Card>
  )
}

function ReplayForm({ id }: { id: string }) {
  const navigate = useNavigate()
  const [options, setOptions] = useState(DEFAULT_OPTIONS)
  return (
    <DialogForm title="Replay this run" act="Start replay" send={() => unwrap(gateway.POST('/v1/runs/{id}/replay', { params: { path: { id } }, body: options }))}
      done={(replay) => void navigate({ to: '/runs/$id/comparison', params: { id: replay.id } })}>
      <p>Tool calls get their recorded results, and approvals their recorded decisions. No one is notified.</p>
      <ReplayModelFields value={options} onChange={setOptions} />
    </DialogForm>
  )
}
