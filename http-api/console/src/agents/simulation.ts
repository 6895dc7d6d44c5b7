import type { Schemas } from '../api/gateway'
import { BUILT_IN_NAMESPACE } from '../ui/runs'

/** Describes the tool call that an agent would make in a chat with this user. A simulation does not look up the roles of a credential, so they are sent. */
export const chatSimulation = ({ principal, roles }: Pick<Schemas['Me'], 'principal' | 'roles'>, agent: string, tool: string) =>
  ({ principal, roles, agent, tool, arguments: {}, context: { namespace: BUILT_IN_NAMESPACE, workflow: 'ask-agent' } })

interface Simulated { decision: string; rule: string; rules: { rule?: string; effect?: string; mode?: string; applies?: boolean; conditional?: boolean }[] }

/** Returns `depends` for a denial that rests on conditions, because a real call has arguments and may have another caller. */
export function generalDecision(result?: Simulated): string | undefined {
  if (result?.decision !== 'deny') return result?.decision
  const enforced = result.rules.filter(({ mode }) => mode === 'enforce')
  const denials = enforced.filter(({ effect, applies }) => effect === 'deny' && applies)
  const depends = result.rule === 'policy:default-deny'
    ? enforced.some(({ effect }) => effect === 'allow')
    : denials.some(({ rule }) => rule === result.rule) && denials.every(({ conditional }) => conditional)
  return depends ? 'depends' : 'deny'
}
