import { queryOptions } from '@tanstack/react-query'
import { read, type Schemas } from '../api/gateway'
import { fetchAll } from '../api/lists'

export interface Listed { namespace: string; name: string; version: string; versions: number; createdAt: string; ownership?: Schemas['Ownership'] }

/** Every workflow with its newest version, sorted by name. */
export const workflows = queryOptions({
  queryKey: ['workflows'],
  queryFn: async ({ signal }) => {
    const found = new Map<string, Listed>()
    for (const { namespace, name, version, createdAt = '', ownership } of await fetchAll<Schemas['WorkflowPage']['items'][number]>('/v1/workflows', { limit: 500 }, signal)) {
      const key = `${namespace}/${name}`
      const known = found.get(key)
      const newer = !known || createdAt > known.createdAt
      found.set(key, { namespace, name, ownership, version: newer ? version : known.version, createdAt: newer ? createdAt : known.createdAt, versions: (known?.versions ?? 0) + 1 })
    }
    return [...found.values()].toSorted((a, b) => a.name.localeCompare(b.name) || a.namespace.localeCompare(b.namespace))
  },
})

export const recent = read('/v1/runs', { query: { limit: 500 } })
export const schedules = read('/v1/schedules', { query: { limit: 500 } })
