import { useSuspenseQueries } from '@tanstack/react-query'
import { read } from '../api/gateway'
import { wholeList } from '../api/lists'
import type { Inventory } from './progress'

const SKIPPED = 'setup-skipped'

/** The permissions that the set-up needs. */
export const SETUP_PERMISSIONS = ['admin:key:write', 'admin:key:read', 'admin:team:read', 'admin:policy:read', 'admin:audit:read', 'provider:read', 'tool:read', 'model-call:read', 'workflow:read']

/** Skipping is remembered in the browser. The navigation still leads to the set-up. */
export const isSkipped = (): boolean => localStorage.getItem(SKIPPED) !== null
export const skip = (): void => localStorage.setItem(SKIPPED, 'true')

/** Loads what the steps of the set-up depend on. With an interval, it notices changes that were made elsewhere. */
export function useInventory(refetchInterval: number | false = false): Inventory {
  const [providers, teams, keys, calls, tools, policies, retention] = useSuspenseQueries({ queries: [
    { ...wholeList('/v1/providers'), refetchInterval },
    { ...wholeList('/v1/teams'), refetchInterval },
    { ...read('/v1/keys', { query: { limit: 1 } }), refetchInterval },
    { ...read('/v1/model-calls', { query: { status: 200, limit: 1 } }), refetchInterval },
    { ...wholeList('/v1/tools'), refetchInterval },
    { ...wholeList('/v1/policies'), refetchInterval },
    { ...read('/v1/audit/retention'), refetchInterval },
  ] })
  return { providers: providers.data, teams: teams.data, keys: keys.data.items, answeredCalls: calls.data.items, tools: tools.data, policies: policies.data, retention: retention.data }
}
