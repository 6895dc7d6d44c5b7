import type { Schemas } from '../api/gateway'
import type { State } from '../ui/StatusBadge'

export type Turn = Schemas['Session']['transcript'][number]
type Metadata = { key?: string; callId?: string; outcome?: string; editedArguments?: string; failed?: boolean }

const metadata = (turn?: Turn) => (turn?.metadata ?? {}) as Metadata

/** Returns the result of the call at this index, or the failure that ended its turn first. Call IDs repeat in every message. */
export function resultOf(turns: Turn[], index: number): Turn | undefined {
  const { key, callId } = metadata(turns[index])
  return turns.slice(index + 1).find((turn) => metadata(turn).key === key && (turn.role === 'tool' ? metadata(turn).callId === callId : metadata(turn).failed))
}

/** Returns the state of a call that has this result. */
export function stateOf(result?: Turn): State {
  if (!result) return 'running'
  const { outcome } = metadata(result)
  if (result.role !== 'tool' || outcome === 'unknown') return 'unknown'
  return outcome === 'failed' ? 'failed' : 'done'
}

export const editedArguments = (result?: Turn) => metadata(result).editedArguments
