import type { Schemas } from '../api/gateway'
import type { State } from '../ui/StatusBadge'
import { Flow } from './flow'

export type HistoryEvent = Omit<Schemas['HistoryEvent'], 'data'> & { data: Record<string, unknown> }

export type CallState = NonNullable<HistoryEvent['callState']>

/** Returns the state of the event's call. A node of an earlier release serves none, so only a recorded outcome counts there. */
export function callStateOf({ callState, data }: HistoryEvent): CallState | undefined {
  return callState ?? (['succeeded', 'failed', 'unknown'] as const).find((it) => it === (data.outcome as { outcome?: string } | undefined)?.outcome)
}

/** The state of a step. Steps are keyed by JSON pointer. */
export interface Step { state: State; from: number; to?: number; input?: unknown; output?: unknown; error?: Fault; times: number }
export interface Fault { title?: string; detail?: string; status?: number; code?: string }

/** An external call, identified by its key. The service gets `idempotencyKey`, which differs from it only after a restore, and is absent until a restored write is sent. */
export interface Call { key: string; idempotencyKey: string | undefined; task: string; target: string; agent: boolean; model: boolean; at: string; state: CallState; attempts: number; what: unknown; answer?: unknown; fault?: string; by?: string; ended?: string }

export interface HistorySummary { steps: Map<string, Step>; calls: Call[]; people: number; started?: HistoryEvent; ended?: HistoryEvent }

const ENDS = ['workflow.completed', 'workflow.faulted', 'workflow.cancelled', 'workflow.deleted']
export const isOver = (events: HistoryEvent[]) => [...ENDS, 'workflow.erased'].includes(events.findLast(({ type }) => type.startsWith('workflow.'))?.type ?? '')

const STATES: Record<string, State> = {
  'task.started': 'running', 'task.entered': 'running', 'task.iterated': 'running', 'task.retried': 'running', 'task.completed': 'done', 'task.faulted': 'failed', 'task.cancelled': 'skipped', 'task.skipped': 'skipped',
  'retry.scheduled': 'waits', 'wait.started': 'waits', 'event.awaited': 'waits', 'event.received': 'running',
}

/** How a step looks while its call has a state. Only the task's own events end the step. */
const CALL_STEPS: Partial<Record<CallState, State>> = { awaitingDecision: 'asks', resultHeld: 'asks', held: 'waits', unknown: 'unknown' }

/** Reduces a run's history to the current state of each step and the list of external calls. */
export function summarize(events: HistoryEvent[]): HistorySummary {
  const told: HistorySummary = { steps: new Map(), calls: [], people: 0 }
  const calls = new Map<string, Call>()
  const keys = new Map<unknown, string>()
  const asked = new Map<string, number>()
  const flow = new Flow()
  const callStates = new Map<unknown, CallState>()
  const waiting = new Map<string, Map<unknown, State>>()
  for (const event of events) {
    const { type, task, time, data } = event
    const at = Date.parse(time)
    if (type === 'workflow.started') told.started = event
    if (ENDS.includes(type)) told.ended = event
    if (type === 'workflow.retried' || type === 'workflow.forked') told.ended = undefined
    if (type === 'approval.requested') asked.set(String(data.approvalId), at)
    if ((type === 'approval.decided' && data.settled) || type === 'approval.expired') told.people += at - (asked.get(String(data.approvalId)) ?? at)
    trackCall(event, calls, keys)
    const value = flow.take(event)
    if (task === '') continue
    const step = told.steps.get(task)
    if (event.callState) callStates.set(data.id, event.callState)
    const ofCalls = stepOfCalls(event, waiting)
    const state = STATES[type] ?? ofCalls
    if (!state) continue
    if (!step || type === 'task.started') {
      told.steps.set(task, { state, from: step?.from ?? at, times: (step?.times ?? 0) + 1, input: type === 'task.started' ? value : undefined })
      continue
    }
    // A late result of a call must not reopen a step that has ended.
    if (step.to !== undefined && !type.startsWith('task.')) continue
    // An approval step completes with any decision. The held calls of an agent have other numbers than its step.
    step.state = state === 'done' && ['rejected', 'expired'].includes(callStates.get(data.id) ?? '') ? 'rejected' : state
    if (state === 'done' || state === 'failed' || state === 'skipped') step.to = at
    else delete step.to
    if (type === 'task.completed') { step.output = value; delete step.error }
    if (type === 'task.faulted') step.error = data.error as Fault
  }
  told.calls = [...calls.values()]
  return told
}

/** Returns how a step looks after an event of one of its calls. `waiting` has the calls for which each step waits. */
function stepOfCalls({ type, task, callState, data }: HistoryEvent, waiting: Map<string, Map<unknown, State>>): State | undefined {
  if (!callState) return undefined
  const calls = waiting.get(task) ?? new Map<unknown, State>()
  waiting.set(task, calls)
  const look = CALL_STEPS[callState] ?? (type === 'tool.held' ? 'waits' : undefined)
  // A step stops waiting once it has an outcome, even an unknown one.
  if (look && !data.settledBy && !type.startsWith('task.')) calls.set(data.id, look)
  else calls.delete(data.id)
  return calls.values().next().value ?? 'running'
}

/** `keys` has the key of each task execution's call, because an approval or a cancellation names only the execution. */
function trackCall(event: HistoryEvent, calls: Map<string, Call>, keys: Map<unknown, string>) {
  const { type, task, time, data } = event
  const key = (data.key as string | undefined) ?? keys.get(data.id)
  if (!key) return
  const call = calls.get(key)
  if (['tool.called', 'model.called', 'message.sent', 'run.requested', 'process.started'].includes(type)) {
    keys.set(data.id, key)
    calls.set(key, { key, idempotencyKey: data.code === 'restored' ? undefined : String(data.idempotencyKey ?? key), task, target: String(data.target), agent: type === 'message.sent', model: type === 'model.called', at: call?.at ?? time, state: event.callState ?? 'sent', attempts: Number(data.attempt ?? 1), what: data.arguments })
    return
  }
  if (!call) return
  call.state = callStateOf(event) ?? call.state
  const outcome = data.outcome as { result?: unknown; detail?: string } | string | undefined
  if (data.code === 'restored') call.idempotencyKey = undefined
  if (type === 'tool.unknown' && !outcome) call.fault = String(data.why ?? '')
  else if (type === 'tool.resolved') Object.assign(call, { by: String(data.by), fault: String(data.reason ?? '') })
  else if (typeof outcome === 'object') Object.assign(call, { ended: time, answer: outcome.result, fault: outcome.detail })
}
