import type { Schemas } from '../api/gateway'
import { heading } from '../workflow/names'
import { plainWords } from './plainWords'
import { STATE_LABELS, type State } from './StatusBadge'
import { timestamp } from './time'
import type { Section } from './Track'

export type Line = Schemas['RunLine']
export type Definition = { document?: { title?: string; name?: string }; do?: Record<string, unknown>[] }

/** The namespace of the workflows that run jobs and standalone calls. They cannot be edited. */
export const BUILT_IN_NAMESPACE = 'signalbox'

/** Every run of a replay has this label. Its value is the ID of the replay's first run. */
export const REPLAY_LABEL = 'signalbox.replay'

export const isJob = ({ workflow }: Schemas['Run']): boolean => workflow.namespace === BUILT_IN_NAMESPACE && workflow.name === 'job'

/** Whether the gateway has written the run's workflow, so that its steps mean nothing to the user. */
export const isGenerated = ({ subject }: Pick<Line, 'subject'>): boolean => !!subject && subject.kind !== 'workflow'

/** Names what a run executes, such as "Chat with Returns". */
export function describeSubject({ kind, name }: Schemas['RunSubject']): string {
  if (kind === 'agent') return `Chat with ${name ? heading(name) : 'an agent'}`
  if (kind === 'tool' || kind === 'model') return `Call of ${name ?? `a ${kind}`}`
  return kind === 'job' && name ? name : heading(name ?? kind)
}

export const isTask = ({ labels }: Schemas['Run']): boolean => 'signalbox.task' in labels

/** Returns the argument and, once it has returned, the result of a task's function. The run wraps both in the gateway's own fields. */
export function taskValues({ input, output, status }: Pick<Schemas['Run'], 'input' | 'output' | 'status'>): { title: string; value: unknown }[] {
  const field = (wrapper: unknown, name: string) => (wrapper as Record<string, unknown> | null | undefined)?.[name]
  return [{ title: 'Input', value: field(input, 'input') }, ...(status === 'completed' ? [{ title: 'Result', value: field(output, 'output') }] : [])]
}

export const isJobId = (run: string): boolean => /[._](job|task)$/.test(run)

/** Parses the kind and step pointer of everything that a run is waiting for. */
const holds = (line: Line) => line.waitingFor.map((hold) => ({ kind: hold.split(' ')[0]!, task: hold.slice(hold.indexOf(' ') + 1) }))

/** Returns the display state of a run. States that require a person take priority. */
export function stateOf(line: Line): State {
  if (line.status === 'completed') return 'done'
  if (line.status === 'faulted') return 'failed'
  if (line.status === 'cancelled') return 'skipped'
  const kinds = holds(line).map(({ kind }) => kind)
  if (kinds.includes('outcome')) return 'unknown'
  if (kinds.includes('approval')) return 'asks'
  return line.status === 'waiting' || line.status === 'suspended' ? 'waits' : 'running'
}

const mayPassRejection = (definition: Definition | undefined): boolean =>
  (definition?.do ?? []).flatMap((step) => Object.values(step) as { call?: string; with?: { onReject?: string } }[]).some((task) => task.call === 'approval' && task.with?.onReject !== 'fail')

/** Returns the state of each top-level step. Without `at`, the current step is taken from the list entry. If the steps are unknown, one section has the run's status. */
export function sections(line: Line, definition: Definition | undefined, at = holds(line).map(({ task }) => task)): Section[] {
  const steps = isGenerated(line) ? [] : (definition?.do ?? []).map((step) => Object.keys(step)[0] ?? '')
  const runState = stateOf(line)
  // A run keeps the status `running` while a freeze holds one of its calls.
  const isFrozen = (runState === 'running' || runState === 'waits') && holds(line).some(({ kind }) => kind === 'freeze')
  const state = isFrozen ? 'waits' : runState
  if (steps.length === 0 || (at.length === 0 && state !== 'done')) return [{ name: line.status === 'cancelled' ? 'Cancelled' : line.status === 'suspended' ? 'Paused' : isFrozen ? 'Frozen' : STATE_LABELS[state], state }]
  // A list entry does not say how an approval was decided, so its step is not shown as a success.
  if (state === 'done' && mayPassRejection(definition)) return [{ name: STATE_LABELS.done, state }]
  if (state === 'done') return steps.map((name) => ({ name, state: 'done' }))
  const now = Math.max(...at.map((pointer) => Number(/^\/do\/(\d+)/.exec(pointer)?.[1] ?? 0)), 0)
  return steps.map((name, i) => ({ name: isFrozen && i === now ? `Frozen at “${heading(name)}”` : heading(name), state: i < now ? 'done' : i > now ? 'ahead' : state }))
}

/** Returns the evaluation or model comparison of a trial's own run, from the ID that the gateway reserves for it. */
export function trialOf(run: string): { evaluation: string; number: number } | undefined {
  const found = /^eval-([0-9a-f]{24})-(?:b\d+-)?t(\d+)a\d+p?(?:\.job|\.turn\d+)?$/.exec(run)
  return found ? { evaluation: found[1]!, number: Number(found[2]) } : undefined
}

/** Returns the title and subtitle of a run in a list. All jobs share one workflow, so a job's title is its name. */
export function captions(line: Pick<Line, 'id' | 'labels' | 'workflow' | 'subject' | 'owner'>, definition?: Definition): { title: string; subtitle: string } {
  const { job, ...labels } = line.labels
  if (job && line.workflow.namespace === BUILT_IN_NAMESPACE && line.workflow.name === 'job') {
    const trial = trialOf(line.id)?.number
    return { title: trial ? `Trial ${trial} of an evaluation` : job, subtitle: about({ ...line, labels }) }
  }
  if (isGenerated(line)) return { title: describeSubject(line.subject!), subtitle: about(line) }
  return { title: definition?.document?.title ?? heading(line.workflow.name), subtitle: about(line) }
}

const MAX_SHOWN_ID_LENGTH = 24

/** Of these labels, only the name of a task's function is shown. */
const GATEWAY_LABEL = /^(a2a\.|mcp\.|crew\.chat$|signalbox\.(?!task$))/
const TIME = /^\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)$/

/** Returns the words for a run's labels. The gateway's own labels and IDs mean nothing to a reader. */
function describeLabels({ parent, ...labels }: Line['labels']): string[] {
  if (labels.schedule && TIME.test(labels.due ?? '')) return [`Scheduled for ${timestamp(labels.due!)}`]
  const readable = Object.entries(labels).filter(([name, value]) => !GATEWAY_LABEL.test(name) && !/^[0-9a-f-]{16,}$/i.test(value))
  const words = readable.map(([name, value]) => (TIME.test(value) && Date.parse(value) ? `${heading(name)} ${timestamp(value)}` : value))
  return words.length === 0 && parent ? ['Part of another run'] : words
}

/** Returns the cause in a run's error, without the title that only names its kind. */
export const describeError = ({ title, detail }: { title?: string; detail?: string }): string => plainWords(detail || title || 'The run gave no reason.')

/** Names the customer and the readable labels of a run. It is empty if the run has neither. */
export const describePurpose = ({ labels, owner }: Pick<Line, 'labels' | 'owner'>): string =>
  (owner?.endUser ? [`For ${owner.endUser}`] : []).concat(describeLabels(labels)).join(', ')

/** Identifies a run by its purpose, or else by its ID. A long ID is shortened to its end. */
export const about = (line: Pick<Line, 'id' | 'labels' | 'owner'>) =>
  describePurpose(line) || `Run ${line.id.length <= MAX_SHOWN_ID_LENGTH ? line.id : `…${line.id.slice(-8)}`}`

/** Lists a run's labels as the rows of its details. */
export function labelRows(labels: Line['labels']): [string, string][] {
  const { schedule, due = '', ...others } = labels
  const rows = Object.entries(schedule && TIME.test(due) ? { 'Scheduled for': due, ...others } : labels).filter(([name]) => name !== REPLAY_LABEL)
  return rows.map(([name, value]) => [name, TIME.test(value) && Date.parse(value) ? timestamp(value) : value])
}

/** Formats US dollars. An amount below one dollar keeps its fractions of a cent, as in "$0.025". */
export function dollars(amount: number): string {
  const maximumFractionDigits = amount >= 1 ? 2 : amount >= 0.0001 ? 4 : 6
  return `$${amount.toLocaleString('en', { minimumFractionDigits: 2, maximumFractionDigits })}`
}
