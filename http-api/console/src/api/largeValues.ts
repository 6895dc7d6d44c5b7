import { gateway, unwrap } from './gateway'

/** Replaces the links that stand for values which did not fit into the response. */
export async function resolveLargeValues(value: unknown, signal: AbortSignal): Promise<unknown> {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return Promise.all(value.map((item) => resolveLargeValues(item, signal)))
  const digest = /\/v1\/blobs\/([0-9a-f]{64})$/.exec(String((value as { $large?: unknown }).$large))?.[1]
  if (digest) return unwrap(gateway.GET('/v1/blobs/{digest}', { params: { path: { digest } }, signal }))
  return Object.fromEntries(await Promise.all(Object.entries(value).map(async ([key, inner]) => [key, await resolveLargeValues(inner, signal)])))
}
