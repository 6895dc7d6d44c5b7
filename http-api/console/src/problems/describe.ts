import type { Schemas } from '../api/gateway'
import type { State } from '../ui/StatusBadge'

export type Problem = Schemas['ProblemGroup']
export type ProblemDetail = Schemas['ProblemDetail']
export type Change = Schemas['ProblemChange']

export const STATES: Record<Problem['state'], string> = {
  open: 'Open',
  watching: 'Rare',
  muted: 'Muted',
  resolved: 'Resolved',
}

export const KINDS: Record<Problem['kind'], string> = {
  failure: 'Failing',
  denial: 'Denied',
  limit: 'At a limit',
  fallback: 'Falling back',
  stuck: 'Stuck',
  latency: 'Slower',
  cost: 'Costlier',
}

/** Whether a problem consists of taint holds that people approved. */
export const isTaintHold = ({ code }: Problem): boolean => code === 'taint_hold'

/** Whether the calls of a problem still succeed. */
export const isDegradation = (problem: Problem): boolean =>
  isTaintHold(problem) || ['fallback', 'latency', 'cost'].includes(problem.kind)

/** An open problem is labelled by its kind, and any other by its state. */
export function badgeOf(problem: Problem): { state: State; word: string } {
  if (problem.state === 'open')
    return {
      state: isDegradation(problem) ? 'caution' : 'failed',
      word: isTaintHold(problem) ? 'Often held' : KINDS[problem.kind],
    }
  return { state: problem.state === 'resolved' ? 'done' : 'waits', word: STATES[problem.state] }
}

export function describeChange({ kind, name, version, previousVersion }: Change): string {
  const resource = `The ${kind.replaceAll('-', ' ')} “${name}”`
  if (version === undefined) return `${resource} was deleted`
  return previousVersion === undefined
    ? `${resource} was created`
    : `${resource} changed from version ${previousVersion} to ${version}`
}
