import { Link } from '@tanstack/react-router'
import { gateway, unwrap } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { ActionDialog } from '../forms/ActionDialog'
import type { Action } from './ActionTable'

type Outcome = 'reversed' | 'succeeded' | 'failed'
const OUTCOMES: Outcome[] = ['reversed', 'succeeded', 'failed']
const ENDED: Action['state'][] = [...OUTCOMES, 'unknown']

/** Lets a person record what has become of an action. Only an administrator can overrule a known outcome. */
export function CorrectAction({ action: { id, run, tool, state } }: { action: Action }) {
  const may = usePermissions()
  const overrules = may('admin:action:correct')
  if (!(overrules ? ENDED.includes(state) : state === 'unknown' && may('run:resolve'))) return null
  const options = OUTCOMES.filter((it) => it !== state && (it !== 'reversed' || state !== 'unknown'))
  const send = async (outcome: Outcome, reason: string) => {
    if (state !== 'unknown' || outcome === 'reversed')
      return unwrap(
        gateway.POST('/v1/actions/{id}/corrections', { params: { path: { id } }, body: { outcome, reason } }),
      )
    // The run may still wait for this outcome, and then continues with it.
    const params = { path: { id: run } }
    const { waitingFor } = await unwrap(gateway.GET('/v1/runs/{id}', { params }))
    const task = waitingFor.find((it) => it.id === id)?.task ?? '/do'
    return unwrap(gateway.POST('/v1/runs/{id}/resolve', { params, body: { task, call: id, outcome, reason } }))
  }
  return (
    <ActionDialog
      button={state === 'unknown' ? 'Settle …' : 'Correct …'}
      title={`What has become of this call of ${tool}?`}
      act="Record outcome"
      look="quiet"
      fields={[
        { name: 'outcome', needed: true, options, value: options[0]! },
        { name: 'reason', needed: true },
      ]}
      send={({ outcome, reason }) => send(outcome as Outcome, reason!)}
    >
      <p>
        This is the call <code>{id}</code>.{' '}
        <Link to="/runs/$id" params={{ id: run }}>
          Its run
        </Link>{' '}
        shows the arguments.
      </p>
      <p>
        Check in the service first, because Signalbox undoes nothing. After a failed or reversed action, the same call
        is no repetition, and its amount leaves every sum.
      </p>
    </ActionDialog>
  )
}
