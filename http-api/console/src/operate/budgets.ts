import type { Schemas } from '../api/gateway'

type Usage = Schemas['BudgetUsage']

/** Describes the calls that count towards a budget. The gateway returns an empty object for a tenant-wide budget. */
export function describeScope(scope: Schemas['Budget']['scope'] = 'tenant'): string {
  if (typeof scope === 'string') return scope === 'tenant' ? 'Everything' : scope.replace(':', ' ')
  return Object.entries(scope).map(([kind, value]) => (value === '*' ? `each ${kind}` : `${kind} ${value}`)).join(', ') || 'Everything'
}

/** Sorts usage with the highest first. Amounts that the budget limits are compared before the others. */
export function sortUsage(usage: Usage[], limits: Schemas['Budget']['limits'] = {}): Usage[] {
  const amounts = ['money', 'calls', 'tokens'] as const
  const order = [...amounts.filter((amount) => limits[amount] !== undefined), ...amounts]
  return [...usage].sort((a, b) => order.map((amount) => b.used[amount] - a.used[amount]).find((difference) => difference !== 0) ?? 0)
}
