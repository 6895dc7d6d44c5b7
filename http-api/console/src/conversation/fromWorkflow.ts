import type { HistoryEvent } from '../run/history'
import { collapseClientContext } from './clientContext'
import { readMessage, readResponse, readSystemPrompt } from './messages'
import { toolCalls, type Entry, type Part, type ToolCall, type Usage } from './model'

interface Settlement { result?: { signalbox?: { priced?: boolean } }; detail?: string; usage?: Usage }

const SPEAKERS = { system: 'System prompt', user: 'User', assistant: 'Assistant, as sent in the request' }

/** The result of a call that the request quotes follows in a message of its own. */
const asHistory = ({ name, arguments: value }: ToolCall): Part => ({ type: 'data', label: `Earlier call of ${name}`, value })

/** Converts the model calls whose content is in the history of their run, such as the `call: model` steps of a workflow. */
export function fromWorkflow(events: HistoryEvent[]): Entry[] {
  const entries: Entry[] = []
  const models = new Map<unknown, string>()
  for (const { type, seq, time: at, data } of events) {
    if (type === 'model.called' && !models.has(data.key)) {
      models.set(data.key, String(data.target))
      const request = (data.arguments as { request?: Record<string, unknown> } | null)?.request ?? {}
      const system = readSystemPrompt([request.system ?? request.instructions ?? request.systemInstruction ?? []].flat())
      if (system.length > 0) entries.push({ id: `${seq}/system`, role: 'system', speaker: SPEAKERS.system, at, parts: system })
      const sent = [request.messages ?? request.contents ?? request.input ?? []].flat()
      for (const [i, { role, parts, results }] of sent.map(readMessage).entries()) {
        const reported = results.map((each): Part => ({ type: 'tool', name: each.name ?? 'Tool result', outcome: 'reported', result: each.parts }))
        const content = parts.filter((part) => part.type !== 'tool')
        const shown = role === 'user' ? collapseClientContext(content) : content
        entries.push({ id: `${seq}/${i}`, role, speaker: SPEAKERS[role], at, parts: [...reported, ...shown, ...toolCalls(parts).map(asHistory)] })
      }
    }
    if (type === 'model.returned' || type === 'model.failed') {
      const { result, detail, usage } = data.outcome as Settlement
      entries.push({
        id: String(seq), role: 'assistant', speaker: models.get(data.key) ?? 'Model', at,
        parts: detail === undefined ? readResponse(result) : [{ type: 'error', text: detail }],
        usage: usage && result?.signalbox?.priced === false ? { ...usage, costMicros: undefined } : usage,
      })
    }
  }
  return entries
}
