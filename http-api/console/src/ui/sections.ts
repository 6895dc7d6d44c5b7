import type { Schemas } from '../api/gateway'
import { allows, matchesPattern } from '../api/grants'

type Viewer = Pick<Schemas['Me'], 'permissions' | 'teams'> & Partial<Pick<Schemas['Me'], 'separation' | 'administrator' | 'auditor'>>

/** A page of a section. `needs` is the permission that it needs in order to load, or a test of the viewer. */
export interface Tab { to: string; label: string; needs?: string | ((viewer: Viewer) => boolean) }

const usesMemory = ({ permissions }: Viewer) => permissions.some(({ permission }) => permission.startsWith('memory:') || matchesPattern(permission, 'memory:any:read'))
const managesTeams = ({ permissions, teams }: Viewer) => allows(permissions, 'admin:team:read') || teams.some(({ lead }) => lead)
const writesRules = ({ permissions, teams }: Viewer) => allows(permissions, 'admin:policy:read') || teams.some(({ lead }) => lead)
const readsDeadLetters = (viewer: Viewer) => allows(viewer.permissions, 'dead-letter:read') && (viewer.separation !== 'teams' || !!viewer.administrator || !!viewer.auditor)

/** The entries of the navigation with their pages. A phone shows the first five in its bottom bar. */
const SECTIONS = {
  Home: [{ to: '/', label: 'Home' }],
  Approvals: [{ to: '/approvals', label: 'Approvals', needs: 'approval:read' }],
  Problems: [{ to: '/problems', label: 'Problems', needs: 'run:read' }],
  Calls: [{ to: '/calls', label: 'Calls' }],
  Runs: [{ to: '/runs', label: 'Runs', needs: 'run:read' }, { to: '/actions', label: 'Actions', needs: 'run:read' }],
  Usage: [{ to: '/usage', label: 'Usage' }, { to: '/limits', label: 'Limits', needs: 'admin:budget:read' }],
  Models: [
    { to: '/models', label: 'Catalogue' },
    { to: '/playground', label: 'Playground' },
    { to: '/providers', label: 'Providers', needs: 'provider:read' },
    { to: '/routes', label: 'Routes', needs: 'model-route:read' },
  ],
  Build: [
    { to: '/workflows', label: 'Workflows', needs: 'workflow:read' },
    { to: '/agents', label: 'Agents', needs: 'agent:read' },
    { to: '/crews', label: 'Crews', needs: 'workflow:read' },
    { to: '/tools', label: 'Tools', needs: 'tool:read' },
    { to: '/knowledge', label: 'Knowledge', needs: usesMemory },
    { to: '/memory', label: 'Memory', needs: usesMemory },
    { to: '/suites', label: 'Suites', needs: 'suite:read' },
  ],
  Teams: [
    { to: '/teams', label: 'Teams', needs: managesTeams },
    { to: '/people', label: 'People', needs: 'admin:people:read' },
    { to: '/access', label: 'Keys', needs: 'admin:key:read' },
    { to: '/roles', label: 'Roles', needs: 'admin:role:read' },
  ],
  Safety: [
    { to: '/policies', label: 'Policies', needs: writesRules },
    { to: '/guardrails', label: 'Guardrails', needs: 'guardrail:read' },
    { to: '/incidents', label: 'Incidents', needs: 'incident:search' },
    { to: '/audit', label: 'Audit log', needs: 'admin:audit:read' },
  ],
  Settings: [
    { to: '/settings', label: 'Access', needs: 'admin:role:read' },
    { to: '/secrets', label: 'Secrets', needs: 'admin:secret:read' },
    { to: '/channels', label: 'Channels', needs: 'admin:channel:read' },
    { to: '/webhooks', label: 'Webhooks', needs: 'admin:hook:read' },
    { to: '/setup', label: 'Set-up', needs: 'admin:key:write' },
    { to: '/cluster', label: 'Cluster', needs: 'cluster:read' },
    { to: '/dead-letters', label: 'Dead letters', needs: readsDeadLetters },
  ],
} satisfies Record<string, Tab[]>

export type SectionName = keyof typeof SECTIONS

/** An entry of the navigation. It leads to the first of its tabs. */
export interface Section { name: SectionName; to: string; tabs: Tab[] }

/** The tabs of the pages whose paths do not begin with that of a tab, by the first part of the path. */
const PARENT_TABS: Record<string, string> = { evaluations: '/suites', threads: '/calls', 'model-comparisons': '/calls', schedules: '/workflows', unresolved: '/runs' }

/** Returns the sections that have a page which the viewer may open, with only those pages. */
export function sectionsFor(viewer: Viewer): Section[] {
  const isOpen = ({ needs }: Tab) => !needs || (typeof needs === 'string' ? allows(viewer.permissions, needs) : needs(viewer))
  return Object.entries<Tab[]>(SECTIONS).flatMap(([name, all]) => {
    const tabs = all.filter(isOpen)
    return tabs[0] ? [{ name: name as SectionName, to: tabs[0].to, tabs }] : []
  })
}

/** Finds the section to which a page belongs. */
export function sectionAt(sections: Section[], pathname: string): Section | undefined {
  const first = pathname.split('/')[1] ?? ''
  return sections.find(({ tabs }) => tabs.some(({ to }) => to === (PARENT_TABS[first] ?? `/${first}`)))
}
