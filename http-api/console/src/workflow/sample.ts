import type { Block, Path } from './tree'

/** The values that a step saw in a run: its input, the context and the input of the run. */
export interface Sample { input: unknown; context: unknown; begin: unknown }

/** The values of a recent run, or of a test. */
export interface Examples {
  input: unknown
  context: object | null
  output: (block: Block) => unknown
  /** The arguments that a call has sent. */
  sent: (block: Block) => unknown
}

interface Event { type: string; task: string; data?: unknown }

const names = (path: Path) => path.filter((part) => typeof part === 'string').join('/')
const named = (pointer: string) => pointer.split('/').slice(1).filter((part) => !/^\d+$/.test(part)).map((part) => part.replaceAll('~1', '/').replaceAll('~0', '~')).join('/')

/** Reads a history up to a step. A step that the run did not reach gets the output of the previous step. */
export function sampleAt(events: readonly Event[], path: Path, above: Path | null): Sample | null {
  const now: Sample = { input: null, context: null, begin: null }
  let settled: unknown
  let handed: Sample | null = null
  for (const { type, task, data } of events) {
    const given = (data ?? {}) as { input?: unknown; value?: unknown; output?: unknown; context?: unknown; outcome?: { result?: unknown } }
    if (type === 'workflow.started') now.begin = now.input = given.value ?? given.input
    if (type === 'task.started') {
      if (given.input !== undefined) now.input = given.input
      if (named(task) === names(path)) return now
    }
    if (given.outcome && 'result' in given.outcome) settled = given.outcome.result
    if (type === 'task.completed') {
      now.input = given.output ?? settled ?? now.input
      settled = undefined
      if (given.context !== undefined) now.context = given.context
      if (above && named(task) === names(above)) handed = { ...now }
    }
  }
  return handed ?? (events.length > 0 && !above ? { ...now, input: now.begin, context: null } : null)
}

/** Returns the jq path of a field or an item. */
export const childPath = (path: string, key: string | number) => (typeof key === 'string' && /^[A-Za-z_]\w*$/.test(key) ? `${path === '.' ? '' : path}.${key}` : `${path}[${JSON.stringify(key)}]`)

export const partOf = (value: unknown, key: string | number): unknown => (typeof value === 'object' && value !== null ? (value as Record<string, unknown>)[key] : undefined)

/** Formats a value and truncates it for display. */
export function brief(value: unknown, most = 40): string {
  const text = typeof value === 'string' ? value : (JSON.stringify(value) ?? 'nothing')
  return text.length > most ? `${text.slice(0, most - 1)}…` : text
}
