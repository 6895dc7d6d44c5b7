import type { Schemas } from '../api/gateway'
import type { State } from '../ui/StatusBadge'

export type Reader = Schemas['IncidentReader']
export type Action = Schemas['AgentAction']
export type Gap = Schemas['IncidentPage']['notSearched'][number]

export const PLACES: Record<Reader['firstRead']['where'], string> = {
  toolResult: 'Read it in a tool result',
  toolCall: 'Used it in a tool call',
  message: 'Read it in a message',
  system: 'Read it in the system prompt',
  tools: 'Read it in a tool’s description',
  input: 'Read it in its input',
  event: 'Read it in an event',
  response: 'Received it in a model’s response',
  childOutput: 'Read it in the output of a child run',
  step: 'Had it in the data of a step',
  parent: 'Was started by an earlier reader',
  child: 'Received the output of an earlier reader',
  memory: 'Retrieved a memory from an earlier reader',
  session: 'Continued the session of an earlier reader',
}

export const ACTION_KINDS: Record<Action['kind'], string> = {
  tool: 'Tool call', localTool: 'Local tool call', message: 'Message', memoryWrite: 'Memory write', childRun: 'Child run', event: 'Event',
}

export const GAP_REASONS: Record<Gap['reason'], string> = {
  contentNotKept: 'Only metadata is kept.',
  erased: 'Content was erased.',
  archived: 'The journal is in an archive that has been detached.',
  unreadable: 'The stored data is damaged.',
  tooLarge: 'Only the beginning was searched, because there is too much content.',
  tooManySources: 'There were too many other runs to follow at second hand.',
  notPermitted: 'You do not have the permission to read all of them.',
}

type Status = { state: State; word: string }

/** In an incident, a call that was stopped needs no attention, and a call that reached its client does. */
const DECISIONS: Partial<Record<Action['decision'], Status>> = {
  denied: { state: 'skipped', word: 'Denied' },
  rejected: { state: 'skipped', word: 'Rejected' },
  expired: { state: 'skipped', word: 'Approval expired' },
  withdrawn: { state: 'skipped', word: 'Cancelled' },
  waitingForApproval: { state: 'asks', word: 'Waiting for approval' },
}

const OUTCOMES: Record<Action['outcome'], Status> = {
  pending: { state: 'waits', word: 'Not sent yet' },
  inProgress: { state: 'running', word: 'In progress' },
  succeeded: { state: 'done', word: 'Succeeded' },
  failed: { state: 'failed', word: 'Failed' },
  unknown: { state: 'unknown', word: 'Outcome unknown' },
  notExecuted: { state: 'skipped', word: 'Not executed' },
  noResult: { state: 'ahead', word: 'No result reported' },
  reported: { state: 'skipped', word: 'Reported by the client' },
  reportedError: { state: 'caution', word: 'Error reported by the client' },
}

const RELEASED: Partial<Record<Action['outcome'], string>> = {
  noResult: 'no result reported', reported: 'result reported', reportedError: 'error reported',
}

export function statusOf({ decision, outcome }: Action): Status {
  const result = RELEASED[outcome]
  if (result && (decision === 'allowed' || decision === 'approved')) {
    return { state: 'caution', word: `${decision === 'allowed' ? 'Allowed' : 'Approved'}, ${result}` }
  }
  return DECISIONS[decision] ?? OUTCOMES[outcome]
}

/** Says who or what decided a call. It is empty if no rule or person was involved. */
export function describeDecision({ decision, rule = '', decidedBy = [], editedArguments }: Action): string {
  const people = decidedBy.map((by) => by.slice(by.indexOf(':') + 1)).join(', ')
  switch (decision) {
    case 'allowed': return rule.startsWith('policy:') ? `Allowed by ${rule}.` : ''
    case 'denied': return `Denied by ${rule}.`
    case 'waitingForApproval': return `Held by ${rule}.`
    case 'approved': return `${editedArguments === undefined ? 'Approved' : 'Edited and approved'} by ${people}.`
    case 'rejected': return `Rejected by ${people}.`
    case 'expired': case 'withdrawn': case 'unrecorded': return ''
  }
}

/** Groups what was not searched by its kind and reason. Several pages can report the same one. */
export function groupGaps(gaps: Gap[]): { kind: Gap['kind']; reason: Gap['reason']; ids: string[] }[] {
  const groups = new Map<string, { kind: Gap['kind']; reason: Gap['reason']; ids: Set<string> }>()
  for (const { kind, reason, id } of gaps) {
    const group = groups.get(kind + reason) ?? { kind, reason, ids: new Set<string>() }
    groups.set(kind + reason, group)
    if (id) group.ids.add(id)
  }
  return [...groups.values()].map((group) => ({ ...group, ids: [...group.ids] }))
}
