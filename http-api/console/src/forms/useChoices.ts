import { useQuery } from '@tanstack/react-query'
import { gateway, unwrap } from '../api/gateway'
import type { Choice } from '../ui/Picker'

interface Item { name?: string; description?: string; principal?: string; roles?: string[]; namespace?: string }
interface Listing { items: Item[]; nextCursor?: string }

const MAX_PAGES = 10

/** Loads a list for a picker. The list is empty while it loads, and for a user who may not read it. */
function useItems(path: string): Item[] {
  const queryFn = async ({ signal }: { signal: AbortSignal }) => {
    const items: Item[] = []
    let cursor: string | undefined
    for (let count = 0; count < MAX_PAGES; count++) {
      const page = await unwrap<Listing>(gateway.GET(path as never, { params: { query: { limit: 500, cursor } }, signal } as never) as never)
      items.push(...page.items)
      cursor = page.nextCursor
      if (!cursor) break
    }
    return items
  }
  return useQuery({ queryKey: [path, 'choices'], queryFn, staleTime: 30_000 }).data ?? []
}

type ListPath = '/v1/tools' | '/v1/agents' | '/v1/guardrails' | '/v1/knowledge' | '/v1/secrets' | '/v1/channels'

export function useNameChoices(path: ListPath): Choice[] {
  return useItems(path).map(({ name = '', description }) => ({ value: name, description: description?.slice(0, 120) }))
}

export function useNamespaceChoices(): string[] {
  return [...new Set(useItems('/v1/workflows').map(({ namespace = '' }) => namespace))]
}

/** Lists the defined roles and those that keys have, since an approver's role needs no definition. */
export function useRoleChoices(): string[] {
  const defined = useItems('/v1/roles').map(({ name = '' }) => name)
  return [...new Set(['admin', ...defined, ...useItems('/v1/keys').flatMap(({ roles = [] }) => roles)])].toSorted()
}

export function useUserChoices(): string[] {
  return [...new Set(useItems('/v1/keys').map(({ principal = '' }) => principal))].filter((principal) => principal.startsWith('user:')).toSorted()
}

export function useApproverChoices(): string[] {
  return [...useRoleChoices().map((role) => `role:${role}`), ...useUserChoices()]
}
