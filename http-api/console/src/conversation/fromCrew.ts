import type { Schemas } from '../api/gateway'
import type { HistoryEvent } from '../run/history'
import { journalCalls } from './journal'
import { mergeByTime, toPart, type Entry, type Usage } from './model'

export type Remark = Schemas['Remark']

const VERBS: Record<Remark['kind'], string> = { say: 'to', reply: 'to', handoff: 'hands off to', ask: 'asks', tell: 'tells', answer: 'answers' }

interface Reply { usage?: Required<Pick<Usage, 'inputTokens' | 'outputTokens' | 'costMicros'>>; result?: { metadata?: { priced?: boolean } } }

export const sessionPath = (agent: string, session: string): string => `/agents/${encodeURIComponent(agent)}?session=${encodeURIComponent(JSON.stringify(session))}`

/** Converts a crew's conversation. The run's history adds the members' tool calls and the usage of each turn. */
export function fromCrew(conversation: string, remarks: Remark[], events: HistoryEvent[]): Entry[] {
  const replies = new Map(events.filter(({ type }) => type === 'tool.returned').map(({ data }) => [data.key, data.outcome as Reply]))
  const messages = remarks.map(({ position, at, key, kind, by, to, text, data, session }): Entry => ({
    id: String(position), role: 'assistant', speaker: by, detail: to && `${VERBS[kind]} ${to}`, at,
    parts: [data === undefined ? toPart(text) : { type: 'data', value: data }],
    link: session ? { label: 'Session', href: sessionPath(by, session) } : undefined,
    usage: kind === 'ask' || kind === 'tell' ? undefined : usage(replies.get(key)),
  }))
  // A call belongs to the conversation of the message during which it was made, also through a chain of questions.
  const turns = new Set(events
    .filter(({ type, data }) => type === 'message.sent' && (data.arguments as { conversation?: string } | null)?.conversation === conversation)
    .map(({ data }) => Number(data.id)))
  const calls: Entry[] = []
  for (const { id, parent, at, agent, call } of journalCalls(events)) {
    if (!turns.has(parent)) continue
    turns.add(id)
    const isShownAsMessage = call.name.startsWith('message.') && ['running', 'succeeded'].includes(call.outcome)
    if (!isShownAsMessage) calls.push({ id: `tool/${id}`, role: 'assistant', speaker: agent, at, parts: [call] })
  }
  return mergeByTime(messages, calls)
}

function usage(reply?: Reply): Usage | undefined {
  if (!reply?.usage || reply.usage.inputTokens + reply.usage.outputTokens === 0) return undefined
  const { inputTokens, outputTokens, costMicros } = reply.usage
  return { inputTokens, outputTokens, costMicros: reply.result?.metadata?.priced === false ? undefined : costMicros }
}
