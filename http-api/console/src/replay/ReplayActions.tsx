import { useNavigate } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { DialogButton, DialogForm } from '../forms/dialogs'
import SaveToSuite from '../suites/SaveToSuite'
import { BUILT_IN_NAMESPACE } from '../ui/runs'
import { DEFAULT_OPTIONS, ReplayModelFields } from './ReplayModelFields'

/** The buttons that use a recorded run as a test. A job cannot be started again, because its agent runs outside the gateway. */
export default function ReplayActions({ run }: { run: Schemas['Run'] }) {
  const may = usePermissions()
  const { namespace, name } = run.workflow
  if (namespace === BUILT_IN_NAMESPACE && name === 'job') return <SaveToSuite what="this job" sources={{ jobs: [run.labels.job!] }} />
  if (!run.endedAt || (namespace === BUILT_IN_NAMESPACE && name !== 'ask-agent')) return null
  return (
    <>
      {namespace === 'crews' && <SaveToSuite what="this run" sources={{ runs: [run.id] }} />}
      {may('run:start') && <DialogButton button="Replay …" look="plain"><ReplayForm id={run.id} /></DialogButton>}
    </>
  )
}

function ReplayForm({ id }: { id: string }) {
  const navigate = useNavigate()
  const [options, setOptions] = useState(DEFAULT_OPTIONS)
  return (
    <DialogForm title="Replay this run" act="Start replay" send={() => unwrap(gateway.POST('/v1/runs/{id}/replay', { params: { path: { id } }, body: { ...options, text: 'review' } }))}
      done={(replay) => void navigate({ to: '/runs/$id/comparison', params: { id: replay.id } })}>
      <p>The newest version runs with the same input. Tool calls get their recorded results, and approvals their recorded decisions. No one is notified.</p>
      <ReplayModelFields value={options} onChange={setOptions} />
    </DialogForm>
  )
}
