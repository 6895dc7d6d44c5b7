import type { Schemas } from '../api/gateway'
import { BUILT_IN_NAMESPACE } from '../ui/runs'

/** Describes the tool call that an agent would make in a chat with this user. A simulation does not look up the roles of a credential, so they are sent. */
export const chatSimulation = ({ principal, roles }: Pick<Schemas['Me'], 'principal' | 'roles'>, agent: string, tool: string) =>
  ({ principal, roles, agent, tool, arguments: {}, context: { namespace: BUILT_IN_NAMESPACE, workflow: 'ask-agent' } })
