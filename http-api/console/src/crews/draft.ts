import type { Schemas } from '../api/gateway'

export type Crew = Schemas['CrewDefinition']
export type Process = NonNullable<Crew['process']>
export type Member = Crew['members'][number]

export const PROCESSES: Record<Process, string> = {
  sequential: 'One task after the other', parallel: 'All tasks at once', graph: 'Tasks wait for each other',
  hierarchical: 'A manager hands out the work', orchestrator: 'A manager plans, and plans anew when stuck',
  'round-robin': 'They speak in turn', selector: 'An agent picks who speaks', swarm: 'They hand the matter on', debate: 'They debate and vote',
}

/** The fields that only some processes have. */
const ONLY: Partial<Record<keyof Crew, Process[]>> = {
  tasks: ['sequential', 'parallel', 'graph', 'hierarchical', 'orchestrator'], manager: ['hierarchical', 'orchestrator'],
  selector: ['selector'], rounds: ['debate'], vote: ['debate'], stopLoops: ['round-robin', 'selector', 'swarm'],
}

export const has = ({ process = 'sequential' }: Crew, field: keyof Crew): boolean => ONLY[field]?.includes(process) ?? true

/** What was typed for another process stays in the form, and is not sent. */
export const sent = (crew: Crew): Crew => Object.fromEntries(Object.entries(crew).filter(([field]) => has(crew, field as keyof Crew))) as Crew

export const nameOf = (member: Member): string => (typeof member === 'string' ? member : member.agent ?? member.crew ?? member.person!.replace(/^\w+:/, ''))

const ways = ({ until }: Crew) => until?.any ?? (until ? [until] : [])
type End = 'messages' | 'text' | 'budget'

export const end = (crew: Crew, kind: End): string => String(ways(crew).find((way) => kind in way)?.[kind] ?? '')

/** Changes one way to end; those that the form has no field for stay. */
export function ending(crew: Crew, kind: End, value: string): Crew['until'] {
  const first = ways(crew).find((way) => kind in way)
  const any = [...ways(crew).filter((way) => way !== first), ...(value === '' ? [] : [{ [kind]: kind === 'text' ? value : Number(value) }])]
  return any.length > 1 ? { any } : any[0]
}

/** `/tasks/0/member` as people count. */
export const place = (pointer: string): string => pointer.slice(1).replace(/s\/(\d+)/, (_, index: string) => ` ${Number(index) + 1}`).replaceAll('/', ', ')
