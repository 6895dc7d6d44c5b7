import type { ReactNode } from 'react'

/** Every page inside the shell, each loaded when it is opened: one line makes a page. */
export const PAGES: Record<string, () => Promise<{ default: () => ReactNode }>> = {
  '/': () => import('./pages/HomePage'),
  '/approvals': () => import('./pages/ApprovalsPage'),
  '/approvals/$id': () => import('./pages/ApprovalsPage'),
  '/runs': () => import('./pages/RunsPage'),
  '/runs/$id': () => import('./run/RunPage'),
  '/runs/$id/compare': () => import('./run/ComparePage'),
  '/agents': () => import('./agents/AgentsPage'),
  '/agents/$name': () => import('./agents/AgentPage'),
  '/tools': () => import('./operate/ToolsPage'),
  '/tools/$name': () => import('./operate/ToolPage'),
  '/policies': () => import('./operate/PoliciesPage'),
  '/access': () => import('./operate/AccessPage'),
  '/limits': () => import('./operate/LimitsPage'),
  '/audit': () => import('./operate/AuditPage'),
  '/cluster': () => import('./operate/ClusterPage'),
  '/dead-letters': () => import('./operate/DeadLettersPage'),
  '/more': () => import('./pages/MorePage'),
  '/workflows': () => import('./workflows/WorkflowsPage'),
  '/workflows/new': () => import('./workflows/NewPage'),
  '/workflows/$namespace/$name': () => import('./editor/EditorPage'),
  '/workflows/$namespace/$name/versions': () => import('./workflows/VersionsPage'),
  '/workflows/$namespace/$name/start': () => import('./workflows/StartPage'),
  '/schedules': () => import('./workflows/SchedulesPage'),
}
