import type { HistoryEvent } from '../run/history'
import { readMessage, readResponse } from './messages'
import type { Entry, Part, Usage } from './model'

interface Settlement { result?: { signalbox?: { priced?: boolean } }; detail?: string; usage?: Usage }

const SPEAKERS = { system: 'System prompt', user: 'User', assistant: 'Assistant, as sent by the workflow' }

/** Converts the model calls whose content is in the history of their run, such as the `call: model` steps of a workflow. */
export function fromWorkflow(events: HistoryEvent[]): Entry[] {
  const entries: Entry[] = []
  const models = new Map<unknown, string>()
  for (const { type, seq, time: at, data } of events) {
    if (type === 'model.called' && !models.has(data.key)) {
      models.set(data.key, String(data.target))
      const sent = (data.arguments as { request?: { messages?: unknown } } | null)?.request?.messages
      for (const [i, { role, parts, results }] of (Array.isArray(sent) ? sent : []).map(readMessage).entries()) {
        const reported = results.map((each): Part => ({ type: 'tool', name: each.name ?? 'Tool result', outcome: 'reported', result: each.parts }))
        entries.push({ id: `${seq}/${i}`, role, speaker: SPEAKERS[role], at, parts: [...reported, ...parts] })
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
