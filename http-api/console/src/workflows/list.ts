import { queryOptions } from '@tanstack/react-query'
import { gateway, unwrap, read, type Schemas } from '../api/gateway'

export interface Listed { namespace: string; name: string; version: string; versions: number; createdAt: string }

/** The maximum number of pages of 500 versions to load. Further workflows are reachable only by URL. */
const PAGES = 10

/** Every workflow with its newest version, sorted by name. */
export const workflows = queryOptions({
  queryKey: ['workflows'],
  queryFn: async ({ signal }) => {
    const found = new Map<string, Listed>()
    let cursor: string | undefined
    for (let page = 0; page < PAGES; page++) {
      const { items, nextCursor } = await unwrap<Schemas['WorkflowPage']>(gateway.GET('/v1/workflows', { params: { query: { limit: 500, ...(cursor && { cursor }) } }, signal }))
      for (const { namespace, name, version, createdAt = '' } of items) {
        const key = `${namespace}/${name}`
        const known = found.get(key)
        const newer = !known || createdAt > known.createdAt
        found.set(key, { namespace, name, version: newer ? version : known.version, createdAt: newer ? createdAt : known.createdAt, versions: (known?.versions ?? 0) + 1 })
      }
      if (!nextCursor) break
      cursor = nextCursor
    }
    return [...found.values()].toSorted((a, b) => a.name.localeCompare(b.name) || a.namespace.localeCompare(b.namespace))
  },
})

export const recent = read('/v1/runs', { query: { limit: 500 } })
export const schedules = read('/v1/schedules', { query: { limit: 500 } })
