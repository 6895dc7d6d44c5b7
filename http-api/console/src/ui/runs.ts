import type { Schemas } from '../api/gateway'
import { heading } from '../workflow/names'
import { WORDS, type State } from './Aspect'
import type { Section } from './Track'

export type Line = Schemas['RunLine']
export type Definition = { document?: { title?: string; name?: string }; do?: Record<string, unknown>[] }

/** What holds a run back, as its line says it: the kind and the task's pointer. */
const holds = (line: Line) => line.waitingFor.map((hold) => ({ kind: hold.split(' ')[0]!, task: hold.slice(hold.indexOf(' ') + 1) }))

/** How it stands with a run; what only a person can settle comes before all else. */
export function stateOf(line: Line): State {
  if (line.status === 'completed') return 'done'
  if (line.status === 'faulted') return 'failed'
  if (line.status === 'cancelled') return 'skipped'
  const kinds = holds(line).map(({ kind }) => kind)
  if (kinds.includes('outcome')) return 'unknown'
  if (kinds.includes('approval')) return 'asks'
  return line.status === 'waiting' || line.status === 'suspended' ? 'waits' : 'running'
}

/** Which of a run's steps is under way, and how it stands; without `at` the line itself tells as much as it can. */
export function sections(line: Line, definition: Definition | undefined, at = holds(line).map(({ task }) => task)): Section[] {
  const steps = (definition?.do ?? []).map((step) => Object.keys(step)[0] ?? '')
  const state = stateOf(line)
  if (at.length === 0 && state !== 'done') return [{ name: line.status === 'cancelled' ? 'Cancelled' : WORDS[state], state }]
  if (state === 'done') return steps.map((name) => ({ name, state: 'done' }))
  const now = Math.max(...at.map((pointer) => Number(/^\/do\/(\d+)/.exec(pointer)?.[1] ?? 0)), 0)
  return steps.map((name, i) => ({ name: heading(name), state: i < now ? 'done' : i > now ? 'ahead' : state }))
}

export const titled = (line: Pick<Line, 'workflow'>, definition?: Definition) => definition?.document?.title ?? heading(line.workflow.name)

/** Whom or what a run is about: what its labels say to a person, else the end of its number. */
export const about = ({ id, labels }: Pick<Line, 'id' | 'labels'>) => Object.values(labels).filter((value) => !/^[0-9a-f-]{16,}$/i.test(value)).join(', ') || `No. ${id.slice(-8)}`

export const dollars = (amount: number) => `$${amount > 0 && amount < 0.01 ? amount.toFixed(4) : amount.toLocaleString('en', { minimumFractionDigits: 2, maximumFractionDigits: 2 })}`
