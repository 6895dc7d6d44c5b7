import { Link } from '@tanstack/react-router'
import type { ReactNode } from 'react'
import { formatExactJson } from '../api/exactJson'
import type { Schemas } from '../api/gateway'
import { withVisibleCodes } from '../ui/invisible'
import { formatCaller } from '../ui/plainWords'
import { StatusBadge, type State } from '../ui/StatusBadge'
import { Table } from '../ui/Table'
import { timestamp } from '../ui/time'
import { Value } from '../ui/Value'

export type Action = Schemas['Action']

/** The badge and the label of each state of an action. */
export const ACTION_STATES: Record<Action['state'], [State, string]> = {
  succeeded: ['done', 'Succeeded'],
  awaitingDecision: ['asks', 'Awaiting a decision'],
  unknown: ['unknown', 'Outcome unknown'],
  failed: ['failed', 'Failed'],
  reversed: ['skipped', 'Reversed'],
  denied: ['skipped', 'Denied'],
  rejected: ['skipped', 'Rejected'],
  expired: ['skipped', 'Expired'],
  withdrawn: ['skipped', 'Withdrawn'],
  requested: ['waits', 'Requested'],
  held: ['waits', 'Held'],
  sent: ['running', 'Sent'],
  resent: ['running', 'Sent again'],
  withClient: ['running', 'With the client'],
  resultHeld: ['caution', 'Succeeded, result held'],
}

/** Words the numbers of related actions that an approver may not see. It returns an empty text if there are none. */
export function describeHiddenActions(counts: Record<string, number> = {}): string {
  const states = Object.entries(counts).map(([state, count]) => `${count} ${(ACTION_STATES[state as Action['state']]?.[1] ?? state).toLowerCase()}`)
  return states.length > 0 ? `Related actions that you may not see: ${states.join('; ')}.` : ''
}

const showArguments = (action: Action): ReactNode =>
  (action.arguments === undefined ? <span className="quiet">Not shown</span> : <Value value={withVisibleCodes(formatExactJson(action.arguments, 1).replace(/\n */g, ' '))} />)

export function ActionTable({ label, actions, empty, more, control }: { control?: (action: Action) => ReactNode; label: string; actions: Action[]; empty: string; more?: (() => void) | undefined }) {
  return (
    <Table label={label} rows={actions} of={(it) => it.id ?? String(actions.indexOf(it))} empty={empty} more={more} columns={[
      { name: 'Time', show: ({ at, run }) => (run ? <Link to="/runs/$id" params={{ id: run }}>{timestamp(at)}</Link> : timestamp(at)) },
      { name: 'Tool', show: ({ tool, agent }) => <>{tool}{agent && <span className="quiet"> by {agent}</span>}</> },
      { name: 'For', wraps: true, show: ({ endUser, owner }) => endUser ?? (owner && formatCaller(owner)) },
      ...(actions.some((it) => it.arguments !== undefined) ? [{ name: 'Arguments', wraps: true, show: showArguments }] : []),
      { name: 'Amount', figures: true, show: ({ amount, unit }) => amount !== undefined && <>{String(amount)}{unit && ` ${unit}`}</> },
      { name: 'State', wraps: true, show: ({ state, unreported, correction }) => <><StatusBadge small state={ACTION_STATES[state][0]} word={ACTION_STATES[state][1]} />{unreported && <div className="quiet">Not reported to the requester</div>}{correction && <div className="quiet">{correction.outcome === 'compensated' ? 'Compensated, but still counted' : `Recorded by ${correction.by.startsWith('run:') ? 'a compensation' : correction.by}`}{correction.reason && `: ${correction.reason}`}</div>}</> },
      ...(control ? [{ name: 'Correction', acts: true, show: control }] : []),
    ]} />
  )
}
