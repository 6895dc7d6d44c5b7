import type { Schemas } from '../api/gateway'

interface Diagnosed { state: string; causes: { kind: string; seq: number; why: string }[] }

/** Returns what a database failover lost of a run and which calls may be repeated, or undefined if the run is not affected. */
export function describeLoss(diagnosis: Diagnosed | undefined): string | undefined {
  // The outage of a data source has the same kind, but it belongs to an event of the run.
  return diagnosis?.state === 'stuck' ? diagnosis.causes.find(({ kind, seq }) => kind === 'lostDatabase' && seq === 0)?.why : undefined
}

/** Returns whether the caller has the permission that `GET /v1/affected-runs` requires. */
export function mayListAffectedRuns(permissions: Schemas['Me']['permissions']): boolean {
  return permissions.some(({ namespace, permission }) => namespace === '*' && permission.startsWith('admin:') && matches(permission, 'admin:affected-run:read'))
}

const matches = (pattern: string, text: string) => new RegExp(`^${pattern.replace(/[^\w*]/g, '\\$&').replace(/\*+/g, '.*')}$`).test(text)
