import type { ComponentType } from 'react'
import { usePermissions } from '../api/permissions'
import * as icons from './icons'

export interface NavigationEntry {
  to: string
  label: string
  icon: ComponentType<{ size: number; strokeWidth?: number }>
  /** The permission that the page needs in order to load. Users without it do not see the entry. */
  needs?: string
}

/** The pages for daily work. A phone shows them in its bottom bar, which has room for five. */
const DAILY: NavigationEntry[] = [
  { to: '/', label: 'Home', icon: icons.Home },
  { to: '/approvals', label: 'Approvals', icon: icons.Approvals, needs: 'approval:read' },
  { to: '/calls', label: 'Calls', icon: icons.Calls, needs: 'model-call:read' },
  { to: '/runs', label: 'Runs', icon: icons.Runs, needs: 'run:read' },
  { to: '/usage', label: 'Usage', icon: icons.Usage, needs: 'usage:read' },
]

/** The other pages. A phone lists them on the page More. */
const GROUPS: Record<string, NavigationEntry[]> = {
  Build: [
    { to: '/workflows', label: 'Workflows', icon: icons.Workflows, needs: 'workflow:read' },
    { to: '/agents', label: 'Agents', icon: icons.Agent, needs: 'agent:read' },
    { to: '/crews', label: 'Crews', icon: icons.Crew, needs: 'workflow:read' },
    { to: '/suites', label: 'Suites', icon: icons.Suite, needs: 'suite:read' },
    { to: '/knowledge', label: 'Knowledge', icon: icons.Knowledge },
    { to: '/memory', label: 'Memory', icon: icons.Memory },
  ],
  Connect: [
    { to: '/providers', label: 'Providers', icon: icons.Provider, needs: 'provider:read' },
    { to: '/routes', label: 'Routes', icon: icons.Route, needs: 'model-route:read' },
    { to: '/secrets', label: 'Secrets', icon: icons.Secret, needs: 'admin:secret:read' },
    { to: '/tools', label: 'Tools', icon: icons.Tool, needs: 'tool:read' },
    { to: '/channels', label: 'Channels', icon: icons.Channel, needs: 'admin:channel:read' },
  ],
  Govern: [
    { to: '/access', label: 'Keys and roles', icon: icons.Key, needs: 'admin:key:read' },
    { to: '/limits', label: 'Limits', icon: icons.Limits, needs: 'admin:budget:read' },
    { to: '/policies', label: 'Policies', icon: icons.Policies, needs: 'admin:policy:read' },
    { to: '/guardrails', label: 'Guardrails', icon: icons.Guardrail, needs: 'guardrail:read' },
    { to: '/audit', label: 'Audit log', icon: icons.Seal, needs: 'admin:audit:read' },
    { to: '/incidents', label: 'Incidents', icon: icons.Warning, needs: 'incident:search' },
  ],
  Operate: [
    { to: '/setup', label: 'Set-up', icon: icons.Setup, needs: 'admin:key:write' },
    { to: '/cluster', label: 'Cluster', icon: icons.Cluster, needs: 'cluster:read' },
    { to: '/dead-letters', label: 'Dead letters', icon: icons.Letter, needs: 'dead-letter:read' },
  ],
}

/** The entries of the pages whose paths do not begin with that of an entry, by the first part of the path. */
export const PARENT_ENTRIES: Record<string, string> = { evaluations: '/suites', threads: '/calls', 'model-comparisons': '/calls' }

/** Returns the entries that the signed-in user may open. */
export function useNavigation(): { daily: NavigationEntry[]; groups: { title: string; entries: NavigationEntry[] }[] } {
  const may = usePermissions()
  const visible = (entries: NavigationEntry[]) => entries.filter(({ needs }) => !needs || may(needs))
  const groups = Object.entries(GROUPS).map(([title, entries]) => ({ title, entries: visible(entries) }))
  return { daily: visible(DAILY), groups: groups.filter(({ entries }) => entries.length > 0) }
}
