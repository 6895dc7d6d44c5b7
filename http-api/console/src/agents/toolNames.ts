import { matchesPattern } from '../api/grants'

export const isPattern = (entry: string): boolean => entry.includes('*')

/** A crew is called as a tool, but the list of tools does not have it. */
export const crewOf = (tool: string): string | undefined => /^crew\.(.+)$/.exec(tool)?.[1]

/**
 * Resolves an agent's `tools` as the gateway does. `unmatched` has the entries that give the agent no tool.
 * Without the list of tools or of crews, an entry that needs that list stays as it is.
 */
export function resolveTools(entries: string[], registered: string[] | undefined, crews: string[] | undefined): { tools: string[]; unmatched: string[] } {
  const matches = entries.map((entry) => {
    const crew = isPattern(entry) ? undefined : crewOf(entry)
    if (crew) return crews?.includes(crew) === false ? [] : [entry]
    return registered?.filter((name) => matchesPattern(entry, name)).sort() ?? [entry]
  })
  return { tools: [...new Set(matches.flat())], unmatched: entries.filter((_, i) => matches[i]!.length === 0) }
}
