import type { Schemas } from '../api/gateway'
import type { Team } from '../api/lists'

/** What the gateway has, as far as the set-up is concerned. */
export interface Inventory {
  providers: Pick<Schemas['Provider'], 'name' | 'kind'>[]
  keys: Pick<Schemas['Key'], 'principal'>[]
  teams: Team[]
  answeredCalls: unknown[]
  tools: Pick<Schemas['Tool'], 'name' | 'kind' | 'approvers'>[]
  policies: Schemas['Policy'][]
  retention: Schemas['Retention']
}

export const STEPS = ['model', 'team', 'key', 'call', 'tools', 'approval', 'retention'] as const
export type Step = (typeof STEPS)[number]

/** Returns the tools that somebody has added. */
export const addedTools = <T extends { kind: string }>(tools: T[]): T[] => tools.filter(({ kind }) => kind !== 'builtin')

/** Returns which steps are done. A policy in shadow mode holds no call, so it does not count. */
export function findProgress({ providers, teams, keys, answeredCalls, tools, policies, retention }: Inventory): Record<Step, boolean> {
  return {
    model: providers.length > 0,
    team: teams.length > 0,
    key: keys.length > 0,
    call: answeredCalls.length > 0,
    tools: addedTools(tools).length > 0,
    approval: addedTools(tools).some(({ approvers }) => approvers.length > 0)
      || policies.some(({ mode, rules }) => mode !== 'shadow' && rules.some(({ effect }) => effect === 'ask')),
    retention: retention.modelCalls !== undefined,
  }
}
