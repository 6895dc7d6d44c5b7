import { useList } from '../api/lists'
import type { Choice } from '../ui/choices'

/** Lists the names of one kind as scopes, such as `tool:echo`. */
export const scopesOf = (kind: string, names: (string | undefined)[]): Choice[] =>
  [...new Set(names)].flatMap((name) => (name ? [{ value: `${kind}:${name}`, label: `${kind} ${name}` }] : []))

/** Lists the teams, people, agents, namespaces and tools to which a budget or a freeze can apply. The two differ in their word for a person. */
export function useScopeChoices(person: 'person' | 'user'): Choice[] {
  return [
    ...scopesOf('team', useList('/v1/teams', 'admin:team:read').map(({ name }) => name)),
    ...scopesOf(person, useList('/v1/people', 'admin:people:read').map(({ id }) => id.replace(/^user:/, ''))),
    ...scopesOf('agent', useList('/v1/agents', 'agent:read').map(({ name }) => name)),
    ...scopesOf('namespace', useList('/v1/workflows', 'workflow:read').map(({ namespace }) => namespace)),
    ...scopesOf('tool', useList('/v1/tools', 'tool:read').map(({ name }) => name)),
  ]
}
