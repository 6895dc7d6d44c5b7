import { callStateOf, type CallState, type HistoryEvent } from '../run/history'
import { toPart, type Outcome, type ToolCall } from './model'

/** A tool call of an agent or a job, as the history of its run records it. */
export interface JournalCall {
  id: number
  at: string
  /** The execution of the message during which an agent made the call. */
  parent: number
  /** The agent and the session that made the call. Both are empty in a job. */
  agent: string
  session: string
  /** The model's ID for the call. It repeats in every message of a session. */
  callId: string
  /** The places in model responses that this call answers. See `slotKey`. */
  slots: string[]
  call: ToolCall
}

interface Settlement { outcome?: string; result?: unknown; detail?: string; code?: string }
interface ModelResult { storedResponse?: { id: string }; choices?: { message?: { tool_calls?: { function?: { name?: string } }[] } }[] }

export const OUTCOMES: Record<CallState, Outcome> = {
  requested: 'running', sent: 'running', resent: 'running', held: 'held', withClient: 'held', awaitingDecision: 'approval', resultHeld: 'approval',
  unknown: 'unknown', succeeded: 'succeeded', failed: 'failed', denied: 'denied', rejected: 'rejected', expired: 'expired', withdrawn: 'withdrawn',
}

/** Identifies a tool call in a model response by the response's ID in the call log, its position and its name. */
export const slotKey = (response: string, index: number, name: string): string => `${response}/${index}/${name}`

/** Returns the tool calls that the agents or the client of a run requested, each with its recorded outcome. */
export function journalCalls(events: HistoryEvent[]): JournalCall[] {
  const calls = new Map<number, JournalCall>()
  const responses = new Map<number, ModelResult>()
  for (const event of events) {
    const { type, time, data } = event
    const id = Number(data.id)
    if (type === 'model.returned') responses.set(id, ((data.outcome as Settlement).result ?? {}) as ModelResult)
    // The thread has the local calls, each with its decision.
    if ((type === 'tool.requested' || type === 'tool.refused') && !data.local) calls.set(id, requested(id, time, data, type === 'tool.refused'))
    const found = calls.get(id)
    if (!found) continue
    if (type === 'job.asked' || type === 'job.recalled') found.slots.push(...slots(data, responses))
    else apply(found.call, event)
  }
  return [...calls.values()]
}

function requested(id: number, at: string, data: Record<string, unknown>, refused: boolean): JournalCall {
  const [, agent = '', ...session] = String(data.session).split('|')
  const call: ToolCall = { type: 'tool', name: String(data.tool), arguments: data.arguments, outcome: refused ? 'denied' : 'running' }
  if (refused) call.result = [{ type: 'error', text: String(data.why) }]
  return { id, at, parent: Number(data.parent), agent, session: session.join('|'), callId: String(data.callId), slots: [], call }
}

function slots(data: Record<string, unknown>, responses: Map<number, ModelResult>): string[] {
  const places = (data.facts as { slots?: { reply: number; index: number }[] } | undefined)?.slots ?? []
  return places.flatMap(({ reply, index }) => {
    const response = responses.get(reply)
    const name = response?.choices?.[0]?.message?.tool_calls?.[index]?.function?.name
    return response?.storedResponse && name ? [slotKey(response.storedResponse.id, index, name)] : []
  })
}

function apply(call: ToolCall, event: HistoryEvent): void {
  const { type, data } = event
  const settlement = data.settledBy ? (data.outcome as Settlement) : undefined
  const state = callStateOf(event)
  // The calls that have returned are removed together with their agent's task.
  if (state && !(type === 'task.cancelled' && call.result)) call.outcome = label(state, type, settlement?.code)
  if (type === 'approval.requested') call.approval = String(data.approvalId)
  if (type === 'approval.decided' && data.arguments) call.editedArguments = data.arguments
  if (state === 'sent' || state === 'resent') delete call.result
  else if (type.endsWith('.unknown')) call.result = [{ type: 'note', text: String(data.why ?? settlement?.detail ?? '') }]
  else if (settlement?.outcome === 'succeeded') call.result = [toPart(settlement.result)]
  else if (settlement) call.result = [{ type: 'error', text: settlement.detail ?? 'The call did not take effect.' }]
}

/** Words a state. The event only says who is awaited, or who has refused. */
function label(state: CallState, type: string, code?: string): Outcome {
  if (state === 'awaitingDecision' && type === 'tool.held') return 'confirmation'
  return state === 'rejected' && code === 'call_declined' ? 'declined' : OUTCOMES[state]
}
