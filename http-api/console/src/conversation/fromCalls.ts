import { formatError, type Run } from '../run/describe'
import { summarize, type HistoryEvent } from '../run/history'
import { heading } from '../workflow/names'
import { journalCalls, OUTCOMES } from './journal'
import { toPart, type Entry, type Part, type ToolCall } from './model'

/** Tells a run without its steps: its input, its tool calls and its end. A chat's turn reads as a message and a reply. */
export function fromCalls(run: Run, events: HistoryEvent[]): Entry[] {
  const isChat = run.subject?.kind === 'agent'
  const content = (value: unknown) => toPart((isChat && (value as { message?: unknown } | undefined)?.message) || value)
  const parts: Part[] = toolCallsOf(events)
  if (run.error) parts.push({ type: 'error', text: formatError(run.error) })
  else if (run.output !== undefined) parts.push(content(run.output))
  const sender = isChat ? (run.owner?.endUser ?? 'User') : 'Input'
  const entries: Entry[] = [
    {
      id: 'input',
      role: isChat ? 'user' : 'assistant',
      speaker: sender,
      at: run.startedAt,
      parts: run.input ? [content(run.input)] : [],
    },
    { id: 'end', role: 'assistant', speaker: heading(run.subject?.name ?? run.workflow.name), at: run.endedAt, parts },
  ]
  return entries.filter((entry) => entry.parts.length > 0)
}

/** Returns the tool calls of the run's agents and those of its own steps, in the order in which they began. */
function toolCallsOf(events: HistoryEvent[]): ToolCall[] {
  const requested = journalCalls(events)
  const ids = new Set(requested.map(({ id }) => id))
  const ofSteps = summarize(events.filter(({ data }) => !ids.has(Number(data.id))))
    .calls.filter(({ agent, model, target }) => !agent && !model && !target.startsWith('conversation.'))
    .map(({ at, target, what, state, answer, fault }) => {
      const call: ToolCall = { type: 'tool', name: target, arguments: what, outcome: OUTCOMES[state] }
      if (fault) call.result = [{ type: 'error', text: fault }]
      else if (answer !== undefined) call.result = [toPart(answer)]
      return { at, call }
    })
  return [...requested, ...ofSteps].sort((a, b) => Date.parse(a.at) - Date.parse(b.at)).map(({ call }) => call)
}
