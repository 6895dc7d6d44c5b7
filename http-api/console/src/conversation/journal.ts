import type { HistoryEvent } from '../run/history'
import { outcomeOfFailure, toPart, type ToolCall } from './model'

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

const ENDS = ['workflow.completed', 'workflow.faulted', 'workflow.cancelled']

/** Identifies a tool call in a model response by the response's ID in the call log, its position and its name. */
export const slotKey = (response: string, index: number, name: string): string => `${response}/${index}/${name}`

/** Returns the tool calls that the agents or the client of a run requested, each with its recorded outcome. */
export function journalCalls(events: HistoryEvent[]): JournalCall[] {
  const calls = new Map<number, JournalCall>()
  const responses = new Map<number, ModelResult>()
  const dispatched = new Set<number>()
  const abandon = ({ id, call }: JournalCall) => {
    if (call.outcome === 'running' || call.outcome === 'approval') call.outcome = dispatched.has(id) ? 'unknown' : 'cancelled'
  }
  for (const { type, time, data } of events) {
    const id = Number(data.id)
    if (type === 'model.returned') responses.set(id, ((data.outcome as Settlement).result ?? {}) as ModelResult)
    // The thread has the local calls, each with its decision.
    if ((type === 'tool.requested' || type === 'tool.refused') && !data.local) calls.set(id, requested(id, time, data, type === 'tool.refused'))
    if (ENDS.includes(type)) calls.forEach(abandon)
    const found = calls.get(id)
    if (!found) continue
    if (type === 'task.cancelled') abandon(found)
    else if (type === 'job.asked' || type === 'job.recalled') found.slots.push(...slots(data, responses))
    else apply(found.call, type, data)
    if (['tool.called', 'message.sent', 'run.requested'].includes(type)) dispatched.add(id)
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

function apply(call: ToolCall, type: string, data: Record<string, unknown>): void {
  switch (type) {
    case 'approval.requested':
      call.outcome = 'approval'
      call.approval = String(data.approvalId)
      return
    case 'approval.decided':
      if (data.arguments) call.editedArguments = data.arguments
      if (data.settled) call.outcome = 'running'
      return
    case 'approval.expired':
      call.outcome = 'expired'
      return
    case 'tool.called': case 'message.sent': case 'run.requested':
      call.outcome = 'running'
      delete call.result
      return
    case 'tool.unknown': case 'run.unknown':
      call.outcome = 'unknown'
      call.result = [{ type: 'note', text: String(data.why ?? (data.outcome as Settlement | undefined)?.detail ?? '') }]
      return
    case 'tool.returned': case 'tool.failed': case 'run.returned': case 'run.failed':
      settle(call, data.outcome as Settlement)
  }
}

function settle(call: ToolCall, { outcome, result, detail, code }: Settlement): void {
  if (outcome === 'succeeded') {
    call.outcome = 'succeeded'
    call.result = [toPart(result)]
    return
  }
  if (call.outcome !== 'expired') call.outcome = outcomeOfFailure(code)
  call.result = [{ type: 'error', text: detail ?? 'The call did not take effect.' }]
}
