import type { Schemas } from '../api/gateway'
import { heading } from '../workflow/names'
import type { JournalCall } from './journal'
import { parseJson, toPart, type Entry, type ToolCall, type Turn, type Usage } from './model'
import { fileParts, type SessionFiles } from './sessionFiles'

type Waits = NonNullable<Schemas['Session']['waiting']>

interface Metadata {
  key?: string; run?: string; from?: string; answeredBy?: string; editedBy?: string; failed?: boolean; truncated?: boolean
  callId?: string; outcome?: string; editedArguments?: string
  modelCall?: number; purpose?: string; model?: string; thoughts?: string; priced?: boolean
  usage?: { inputTokens: number; outputTokens: number; costMicros: number }
  tokens?: { input: number; output: number; cachedInput: number }
}

const SUMMARISED = 'Earlier turns were summarised. From here on, the agent sees this summary in their place.'

const metadata = (turn?: Turn): Metadata => (turn?.metadata ?? {}) as Metadata

/** The tool calls in the history of each run, by the run's ID. */
export type Journals = Record<string, JournalCall[]>

/** Converts the transcript of an agent's session. The journals have the state of each call that did not plainly succeed. */
export function fromSession(agent: string, transcript: Turn[], journal: Journals = {}, files: SessionFiles = {}, waits: Waits = []): Entry[] {
  const turns = inAnswerOrder(transcript)
  const entries: Entry[] = []
  turns.forEach((turn, i) => {
    const { key, from, answeredBy, editedBy, failed, thoughts, model, run, purpose } = metadata(turn)
    const id = `${key}/${turn.at}/${turn.role}/${entries.filter(({ at }) => at === turn.at).length}`
    if (turn.role === 'tool') return
    if (turn.role === 'user') {
      entries.push({ id, role: 'user', speaker: from ?? 'User', detail: editedBy && `edited by ${editedBy}`, at: turn.at, parts: [toPart(turn.content), ...fileParts(turn, files)] })
      return
    }
    if (purpose === 'summary') {
      entries.push({ id, role: 'system', speaker: SUMMARISED, at: turn.at, usage: usage(metadata(turn)), parts: [{ type: 'text', text: turn.content }] })
      return
    }
    const part = turn.tool ? toolCall(turns, i, journal, waits) : failed ? { type: 'error' as const, text: turn.content } : toPart(turn.content)
    if (turn.tool && isSameResponse(turns[i - 1], turn)) {
      entries.at(-1)!.parts.push(part, ...fileParts(turn, files))
      return
    }
    entries.push({
      id, role: 'assistant', speaker: answeredBy ? heading(answeredBy) : agent, detail: answeredBy ? 'after a handoff' : purpose === 'plan' ? 'plans its work' : model && `with ${model}`, at: turn.at, usage: usage(metadata(turn)),
      parts: [...(thoughts ? [{ type: 'reasoning' as const, text: thoughts }] : []), part, ...fileParts(turn, files)],
      link: run ? { label: 'Run', href: `/runs/${encodeURIComponent(run)}` } : undefined,
    })
  })
  return entries
}

/** Keeps the order of time, but moves a queued message from the middle of the previous answer to the start of its own. */
function inAnswerOrder(turns: Turn[]): Turn[] {
  const queued: Turn[] = []
  const ordered: Turn[] = []
  for (const turn of turns) {
    if (turn.role === 'user') queued.push(turn)
    else ordered.push(...queued.splice(0, queued.findLastIndex((it) => metadata(it).key === metadata(turn).key) + 1), turn)
  }
  return [...ordered, ...queued]
}

/** Returns the run whose history explains the calls that have no result yet. */
export function runOfOpenCalls(turns: Turn[]): string | undefined {
  return metadata(turns.findLast((turn, i) => turn.role === 'agent' && turn.tool && !resultOf(turns, i))).run
}

/** Returns the run of each call that ended without a success. A transcript has only what the agent was told of it. */
export function runsOfUnsuccessfulCalls(turns: Turn[]): string[] {
  return turns.flatMap((turn, i) => {
    const { outcome, failed } = metadata(turn.role === 'agent' && turn.tool ? resultOf(turns, i) : undefined)
    return outcome || failed ? metadata(turn).run ?? [] : []
  })
}

export const isTruncated = (turn: Turn): boolean => metadata(turn).truncated === true

/** Replaces truncated content with the full text from the session's exported events. */
export function restoreContent(turns: Turn[], events: Record<string, unknown>[]): Turn[] {
  return turns.map((turn) => {
    if (!isTruncated(turn)) return turn
    const full = events
      .filter(({ key, at }) => key === metadata(turn).key && Date.parse(String(at)) === Date.parse(turn.at))
      .map((event) => contentOf(event, turn))
      .find((content) => content !== undefined)
    return full === undefined ? turn : { ...turn, content: full, metadata: { ...metadata(turn), truncated: false } }
  })
}

function contentOf(event: Record<string, unknown>, turn: Turn): string | undefined {
  const { callId } = metadata(turn)
  const { message, answer, outcome } = event as {
    message?: string
    answer?: { content?: string; calls?: { id: string; arguments: unknown }[] }
    outcome?: { result?: { message?: string }; detail?: string }
  }
  if (turn.role === 'user') return message
  if (turn.role === 'tool') return event.callId === callId ? outcome?.detail ?? JSON.stringify(outcome?.result) : undefined
  if (metadata(turn).failed) return outcome?.detail
  if (metadata(turn).answeredBy) return event.callId ? undefined : outcome?.result?.message
  return turn.tool ? JSON.stringify(answer?.calls?.find(({ id }) => id === callId)?.arguments) : answer?.content
}

function isSameResponse(previous: Turn | undefined, turn: Turn): boolean {
  const [one, other] = [metadata(previous), metadata(turn)]
  return previous?.role === 'agent' && previous.at === turn.at && one.key === other.key && one.modelCall === other.modelCall
}

function usage({ usage: billed, tokens, priced }: Metadata): Usage | undefined {
  const inputTokens = tokens?.input ?? billed?.inputTokens ?? 0
  const outputTokens = tokens?.output ?? billed?.outputTokens ?? 0
  if (inputTokens + outputTokens === 0) return undefined
  return { inputTokens, outputTokens, cachedInputTokens: tokens?.cachedInput, costMicros: priced === false ? undefined : billed?.costMicros }
}

/** Returns the result of the call at this index, or the failure that ended its turn first. Call IDs repeat in every message. */
function resultOf(turns: Turn[], index: number): Turn | undefined {
  const { key, callId } = metadata(turns[index])
  const later = turns.slice(index + 1).filter((turn) => metadata(turn).key === key)
  return later.find((turn) => (turn.role === 'tool' ? metadata(turn).callId === callId : metadata(turn).failed))
}

function toolCall(turns: Turn[], index: number, journal: Journals, waits: Waits): ToolCall {
  const turn = turns[index]!
  const call = { type: 'tool', name: turn.tool!, arguments: parseJson(turn.content) } as const
  const result = resultOf(turns, index)
  // A message's key ends with the number of its execution in the run.
  const { key, run = '', callId } = metadata(turn)
  const recorded = journal[run]?.findLast((each) => each.callId === callId && `${run}-${each.parent}` === key)?.call
  const wait = waits.find((it) => it.key === key && it.callId === callId && !it.sent)
  if (!result && wait) return { ...call, ...recorded, approval: wait.approvalId, outcome: wait.approvalId ? 'approval' : wait.for === 'confirmation' ? 'confirmation' : 'held' }
  if (!result) return { ...call, outcome: 'running', ...recorded }
  if (result.role !== 'tool') return { ...call, outcome: 'unknown', ...recorded }
  const { outcome, editedArguments } = metadata(result)
  const edited = { ...call, editedArguments: parseJson(editedArguments) }
  if (outcome === undefined) return { ...edited, outcome: 'succeeded', result: [toPart(result.content)] }
  if (recorded?.outcome === 'succeeded') return recorded
  const state = recorded?.outcome ?? (outcome === 'failed' ? 'failed' : 'unknown')
  return { ...edited, outcome: state, result: [{ type: state === 'withdrawn' || state === 'declined' ? 'note' : 'error', text: result.content }] }
}
