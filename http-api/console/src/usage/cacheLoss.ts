import { groupRows, sumRows, type Group, type Interval, type Totals } from './report'

/** The calls of a group since the hour, day or month from which they have missed the provider's prompt cache. */
export interface CacheLoss {
  group: Group
  since: string
  before: Totals
  after: Totals
  /** The tokens that would have come from the cache at the earlier rate. */
  lostTokens: number
}

/** Fewer calls on either side say nothing about a trend. */
const MIN_CALLS = 5

/** Providers cache no shorter prompt. */
const MIN_CACHED_TOKENS = 1024

/** New messages are never cached, so a healthy group also pays the full price for a part of its input. */
const HEALTHY_SHARE = 0.75

/** Whether so little of a group's input came from the cache that its misses deserve a look. */
export const missesCache = ({ input, cached }: Totals): boolean =>
  input - cached >= MIN_CACHED_TOKENS && cached < HEALTHY_SHARE * input

/** Applies the rule by which the gateway names the cause of a cost problem. A share that falls because prompts grow is no loss. */
function lostPerCall(before: Totals, after: Totals): number {
  if (Math.min(before.calls, after.calls) < MIN_CALLS) return 0
  const usual = before.cached / before.calls
  const lost = Math.min(usual, after.input / after.calls) - after.cached / after.calls
  const added = (after.tokens - after.cached) / after.calls - (before.tokens - before.cached) / before.calls
  return added > 0 && lost >= added / 2 && lost >= usual / 2 ? lost : 0
}

/** The weight prefers the time that divides the calls most clearly, as a t-test does. */
function findLoss(group: Group, interval: Interval): CacheLoss[] {
  const parts = groupRows(group.rows, interval, 'cost').toSorted((a, b) => a.name.localeCompare(b.name))
  const splits = parts.map(({ name: since }, index) => {
    const before = sumRows(parts.slice(0, index).flatMap(({ rows }) => rows))
    const after = sumRows(parts.slice(index).flatMap(({ rows }) => rows))
    const lost = lostPerCall(before, after)
    const weight = lost * Math.sqrt(before.calls * after.calls)
    return { group, since, before, after, lostTokens: lost * after.calls, weight }
  })
  return splits
    .filter(({ weight }) => weight > 0)
    .toSorted((a, b) => b.weight - a.weight)
    .slice(0, 1)
}

/** Finds the groups that lost their cache hits within the period, with the largest loss first. */
export function findCacheLosses(groups: Group[], interval: Interval): CacheLoss[] {
  const losses = groups.filter(({ cached }) => cached > 0).flatMap((group) => findLoss(group, interval))
  return losses.toSorted((a, b) => b.lostTokens - a.lostTokens)
}
