import type { Schemas } from '../api/gateway'
import type { Choice } from '../ui/choices'
import { formatCaller, plainWords } from '../ui/plainWords'
import { countOf, plainDuration, plainInterval, secondsOf } from '../ui/quantities'
import { dollars } from '../ui/runs'

type Budget = Schemas['Budget']
type Usage = Schemas['BudgetUsage']

const SCOPE_WORDS: Record<string, string> = { endUser: 'end user' }

/** Describes the calls that count towards a budget. The gateway returns an empty object for a tenant-wide budget. */
export function describeScope(scope: Schemas['Budget']['scope'] = 'tenant'): string {
  if (typeof scope === 'string') return scope === 'tenant' ? 'Everything' : scope.replace(':', ' ')
  return Object.entries(scope).map(([kind, value]) => (value === 'user:*' ? 'each person' : value === '*' ? `each ${SCOPE_WORDS[kind] ?? kind}` : `${SCOPE_WORDS[kind] ?? kind} ${kind === 'key' ? formatCaller(value) : value}`)).join(', ') || 'Everything'
}

/** Returns the name of a stored budget, or says what a team's budget limits. */
export const budgetTitle = (name: string): string => (name.startsWith('team:') ? plainWords(`budget ${name}`) : name)

/** Sorts usage with the highest first. Amounts that the budget limits are compared before the others. */
export function sortUsage(usage: Usage[], limits: Schemas['Budget']['limits'] = {}): Usage[] {
  const amounts = ['money', 'calls', 'tokens'] as const
  const order = [...amounts.filter((amount) => limits[amount] !== undefined), ...amounts]
  return [...usage].sort((a, b) => order.map((amount) => b.used[amount] - a.used[amount]).find((difference) => difference !== 0) ?? 0)
}

/** The value of the period picker for a budget that never resets. */
export const NEVER_RESETS = 'never'

const PERIODS: Record<string, string> = {
  PT1H: 'Hour', P1D: 'Day', P1W: 'Calendar week', P1M: 'Calendar month', P3M: 'Calendar quarter', P1Y: 'Calendar year', [NEVER_RESETS]: 'In total, without a reset',
}

/** Lists the common periods, and the given one if it is not among them. */
export function periodChoices(current?: string): Choice[] {
  const common = Object.entries(PERIODS).map(([value, label]) => ({ value, label }))
  return current && !(current in PERIODS) ? [...common, { value: current, label: plainDuration(current) }] : common
}

/** The number of calls that a rate has if it limits only tokens. */
export const MAX_RATE_CALLS = 1_000_000

export const limitedCalls = (rate: Budget['rate']): number | undefined => (rate?.tokens && rate.calls === MAX_RATE_CALLS ? undefined : rate?.calls)

/** Describes all limits of a budget, for example "$50.00 per month; 2 calls per minute". */
export function describeLimits({ limits = {}, period, timeZone = 'UTC', warn, rate, concurrency }: Omit<Budget, 'onLimit'>): string {
  const totals = [
    limits.money !== undefined && dollars(limits.money),
    limits.calls !== undefined && countOf(limits.calls, 'call'),
    limits.tokens !== undefined && countOf(limits.tokens, 'token'),
    limits.time && plainDuration(limits.time),
  ].filter(Boolean).join(', ')
  const interval = period ? `per ${plainInterval(period)}${timeZone === 'UTC' ? '' : ` (${timeZone})`}` : 'in total'
  return [
    totals && `${totals} ${interval}`,
    rate && `${[limitedCalls(rate) && countOf(rate.calls, 'call'), rate.tokens && countOf(rate.tokens, 'token')].filter(Boolean).join(' and ')} per ${plainInterval(rate.per ?? 'PT1S')}`,
    concurrency && `${countOf(concurrency, 'call')} at once`,
    warn && `warns at ${warn.percent}%`,
  ].filter(Boolean).join('; ')
}

/** What is left of one total of a budget. `share` is the used part, from 0 to 1. */
export interface Remainder { total: string; left: string; limit: string; share: number }

/** Returns what is left of each total. Reservations of calls in flight count as used, as they do for the next call. */
export function remainders({ money, calls, tokens, time }: NonNullable<Budget['limits']>, usage?: Usage): Remainder[] {
  const sum = (amount: (of: Usage['used']) => number) => (usage ? amount(usage.used) + amount(usage.reserved) : 0)
  const remainder = (total: string, limit: number | undefined, used: number, format: (amount: number) => string): Remainder[] =>
    (limit === undefined ? [] : [{ total, left: format(Math.max(0, limit - used)), limit: format(limit), share: used >= limit ? 1 : used / limit }])
  return [
    ...remainder('cost', money, sum((of) => of.money), dollars),
    ...remainder('calls', calls, sum((of) => of.calls), (amount) => countOf(amount, 'call')),
    ...remainder('tokens', tokens, sum((of) => of.tokens), (amount) => countOf(amount, 'token')),
    ...remainder('time', time ? secondsOf(time) : undefined, sum((of) => secondsOf(of.time)), (amount) => plainDuration(`PT${Math.round(amount)}S`)),
  ]
}

/** Leaves out the usage of periods that have ended, which the gateway keeps until the next call. */
export const currentUsage = (usage: Usage[], now: number): Usage[] => usage.filter(({ until }) => !until || Date.parse(until) > now)
