import type { Schemas } from '../api/gateway'
import { allows } from '../api/grants'
import type { ModelCall } from './status'

type Viewer = Pick<Schemas['Me'], 'principal' | 'permissions' | 'teams' | 'separation' | 'administrator' | 'auditor'>

/** Mirrors the gateway's rule for a call that it has listed, so that the console offers no conversation that the gateway would refuse. */
export function mayOpenConversation(viewer: Viewer, { caller, team, thread }: Pick<ModelCall, 'caller' | 'team' | 'thread'>): boolean {
  const hasPermission = allows(viewer.permissions, thread ? 'thread:read' : 'run:read')
  const isOfPerson = caller.startsWith('user:')
  if (caller === viewer.principal || (!isOfPerson && viewer.teams.some(({ name, lead }) => lead && name === team))) return !!thread || hasPermission
  return hasPermission && (viewer.separation !== 'teams' || !isOfPerson || viewer.administrator || viewer.auditor)
}
