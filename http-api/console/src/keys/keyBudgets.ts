import type { Schemas } from '../api/gateway'
import { matchesPattern } from '../api/grants'

/** Returns the team of a service, as the gateway derives it. */
export const teamOf = (principal: string): string | undefined => /^service:([\w.-]+)(?:\/|$)/.exec(principal)?.[1]

/** A budget that limits a key. `counter` names the key's own usage in a budget that counts each team or key separately. */
export interface KeyBudget { budget: Schemas['Budget']; counter?: string }

/** Finds the budgets that limit all calls of a principal or of its team. */
export function findKeyBudgets(budgets: Schemas['Budget'][], principal: string, team = teamOf(principal)): KeyBudget[] {
  // The gateway joins the values of a counter in this order.
  const values: Record<string, string | undefined> = { team, key: principal }
  return budgets.flatMap((budget) => {
    const scope: Record<string, string | undefined> = typeof budget.scope === 'object' ? budget.scope : {}
    const entries = Object.entries(scope)
    const applies = entries.length > 0 && entries.every(([kind, value]) => values[kind] !== undefined && matchesPattern(value ?? '', values[kind]))
    const counter = Object.keys(values).filter((kind) => scope[kind]?.endsWith('*')).map((kind) => values[kind]).join(',')
    return applies && (budget.limits || typeof budget.allowances?.[principal] === 'number') ? [{ budget, counter: counter || undefined }] : []
  })
}
