import type { Schemas } from '../api/gateway'
import { codeWords, plainWords } from '../ui/plainWords'
import { countOf } from '../ui/quantities'
import type { State } from '../ui/StatusBadge'
import { moment } from '../ui/time'
import { heading } from '../workflow/names'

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

/** An open problem is labelled by its kind until its runs are repaired, and any other by its state. */
export function badgeOf(problem: Problem): { state: State; word: string } {
  if (problem.repaired && problem.state !== 'muted') return { state: 'done', word: 'Repaired' }
  if (problem.state === 'open')
    return {
      state: isDegradation(problem) ? 'caution' : 'failed',
      word: isTaintHold(problem) ? 'Often held' : KINDS[problem.kind],
    }
  if (problem.state === 'resolved' && problem.unfinishedRuns) return { state: 'caution', word: 'Ended' }
  return { state: problem.state === 'resolved' ? 'done' : 'waits', word: STATES[problem.state] }
}

/** The gateway's title names an error by its code, and a workflow by its full name. */
export const titleOf = ({ title }: Pick<Problem, 'title'>): string =>
  plainWords(title.replace(/^default\//, ''))
    .replace(
      / fails with (\w+)(?: \(status:(\w+)\))?$/,
      (_, code: string, status?: string) => ` fails (${codeWords(code)}${status ? `, status ${status}` : ''})`,
    )
    .replace(/ is stuck with (\w+)$/, (_, code: string) => ` is stuck (${codeWords(code)})`)
    .replace(/\((\w+_\w+)\)$/, codeWords)
    .replace(/(?<=: )[a-z]+[A-Z]\w*(?= )/, (step) => `“${heading(step)}”`)

export function describeChange({ kind, name, version, previousVersion }: Change): string {
  if (kind === 'release') return `The gateway changed from release ${previousVersion} to ${version}`
  const resource = `The ${kind.replaceAll('-', ' ')} “${name}”`
  if (version === undefined) return `${resource} was deleted`
  return previousVersion === undefined
    ? `${resource} was created`
    : `${resource} changed from version ${previousVersion} to ${version}`
}

/** A refused key or delivery has started no run. */
export const isRefusal = (code: string): boolean => /^(key|hook|signature)_/.test(code)

/** Names the onset, the customers and the team of a problem. */
export function describeExtent(problem: Problem): string {
  const { since, team, code, customerCount = 0, latestCustomers = [] } = problem
  const [latest] = latestCustomers
  const others = customerCount > 1 ? ` and ${countOf(customerCount - 1, 'other customer')}` : ''
  return [
    `${isRefusal(code) ? 'Refused since' : 'Since'} ${moment(since)}`,
    latest && latest + others,
    team && `Team ${team}`,
  ]
    .filter(Boolean)
    .join(' · ')
}

export function describeTrend({ stepSeconds, runs }: NonNullable<Problem['trend']>): string {
  const unit = stepSeconds === 3600 ? 'hour' : 'day'
  const all = runs.reduce((sum, count) => sum + count, 0)
  return `${countOf(runs.at(-1) ?? 0, 'run')} in the last ${unit}, and ${all.toLocaleString('en')} in ${countOf(runs.length, unit)}`
}

const DELIVERIES = { delivered: '', pending: ' (not delivered yet)', failed: ' (the delivery failed)' }

/** Says who received a problem's latest notice. */
export function describeTold(told: NonNullable<Problem['told']>): string {
  const names = told.map(
    ({ channel, person, delivery }) =>
      `${person ? `${person.replace(/^user:/, '')} through ` : 'Channel '}${channel}${DELIVERIES[delivery]}`,
  )
  return names.join(', ') || 'Nobody'
}
