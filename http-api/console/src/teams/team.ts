import type { Team } from '../api/lists'
import { saveResource, type Seen } from '../api/save'
import { definitionOf, type Draft } from '../forms/draft'

export type { Team }

/** A lead who has left the team's groups stays in its definition, but no longer leads. */
export const currentLeads = ({ leads, formerLeads }: Team) => leads.filter((it) => !formerLeads?.includes(it))

export const saveTeam = (name: string, draft: Draft, seen: Seen | undefined) => saveResource('/v1/teams/{name}', { params: { path: { name } }, body: draft }, seen) as Promise<Team>

/** Saves the team with some of its fields changed. */
export const changeTeam = (team: Seen<Team>, change: (team: Team) => Partial<Team>) => saveTeam(team.name, { ...definitionOf(team), ...change(team) }, team)

/** Returns the name of a resource that belongs to the team, or the given name without a team. */
export const ownedName = (team: string | undefined, name: string) => (!team || name.startsWith(`team-${team}--`) ? name : `team-${team}--${name}`)
