import { queryOptions } from '@tanstack/react-query'
import createClient, { type Client } from 'openapi-fetch'
import { formatExactJson, parseExactJson, parseVerbatimJson } from './exactJson'
import { PREFIX } from './prefix'
import type { components, paths } from './schema'

export type Schemas = components['schemas']
export type Problem = Schemas['Problem']

/** An error response from the gateway, with its problem details. */
export class ApiError extends Error {
  constructor(readonly problem: Problem) {
    super(problem.detail || problem.title)
  }
}

/** The paths of stored resources, whose changes by this method can name a version. */
export type TaggedPath<M extends 'put' | 'patch' | 'delete'> = { [P in keyof paths]: paths[P][M] extends { parameters: { header?: infer H } } ? ('If-Match' extends keyof NonNullable<H> ? ([NonNullable<H>] extends [never] ? never : P) : never) : never }[keyof paths]
type Untagged<M extends 'put' | 'patch' | 'delete'> = Pick<Client<Omit<paths, TaggedPath<M>>>, Uppercase<M>>

/**
 * The typed API client. Pages query with `read` and send commands with `unwrap(gateway.POST(…))`.
 * Its type lacks the changes of stored resources, so that none is blind. Make those with `save.ts`.
 */
export const gateway: Pick<Client<paths>, 'GET' | 'POST' | 'use'> & Untagged<'put'> & Untagged<'patch'> & Untagged<'delete'> = createClient<paths>({ baseUrl: location.origin + PREFIX, bodySerializer: (body) => formatExactJson(body) })

gateway.use({
  onRequest({ request }) {
    if (request.method === 'POST' && !request.headers.has('Idempotency-Key')) request.headers.set('Idempotency-Key', randomId())
    return request
  },
  onResponse({ response, schemaPath }) {
    if (response.status === 401 && schemaPath !== ('/v1/session' as string)) signIn()
    return undefined
  },
})

/** Redirects to the sign-in page, which returns to the current page. The reload discards all cached data. */
export function signIn() {
  if (location.pathname !== `${PREFIX}/signin`) location.replace(`${PREFIX}/signin?to=${encodeURIComponent(location.pathname + location.search)}`)
}

/** Returns the response body, or throws if the gateway responded with an error. */
export async function unwrap<T>(answer: Promise<{ data?: T; error?: unknown; response: Response }>): Promise<T> {
  const { data, error, response } = await answer
  if (response.ok) return withTags(data as T, response)
  const said = error as Partial<Problem> | undefined
  throw new ApiError({ type: 'about:blank', title: response.statusText || 'No response', detail: '', instance: '', ...(typeof said === 'object' ? said : {}), status: response.status })
}

/** Turns the error for a missing resource into null. */
export function nullIfAbsent(error: unknown): null {
  if (error instanceof ApiError && error.problem.status === 404) return null
  throw error
}

/** Gives a resource, or each item of a page, the field `etag`, so that a version and its tag are never parted. */
function withTags<T>(data: T, response: Response): T {
  if (typeof data !== 'object' || data === null) return data
  const { items, etags } = data as { items?: Record<string, string | undefined>[]; etags?: Record<string, string> }
  const key = /\/versions(\?|$)/.test(response.url) ? 'version' : 'name'
  if (etags) for (const item of items ?? []) item.etag = etags[item[key] ?? ''] ?? etags[item.id ?? '']
  const etag = response.headers.get('ETag')
  return etag ? Object.assign(data, { etag }) : data
}

type Reads = { [P in keyof paths]: paths[P] extends { get: { responses: { 200: { content: { 'application/json': unknown } } } } } ? P : never }[keyof paths]
type Get<P extends Reads> = paths[P] extends { get: infer G } ? G : never
type ResponseBody<P extends Reads> = Get<P> extends { responses: { 200: { content: { 'application/json': infer T } } } } ? T : never
type RequestParams<P extends Reads> = {
  path?: paths[P] extends { parameters: { path: infer A } } ? A : never
  query?: Get<P> extends { parameters: { query?: infer Q } } ? Q : never
}

/** These responses hold the arguments, results or schemas of calls, whose numbers must keep every digit. */
const HOLDS_ARGUMENTS = /^\/v1\/(approvals|grants|suites|tools|runs\/\{id\}$|.*comparison)/

/** Reads a resource without the cache, as before a change to it. */
export async function load<P extends Reads>(path: P, params: RequestParams<P> = {}, signal?: AbortSignal): Promise<ResponseBody<P>> {
  if (!HOLDS_ARGUMENTS.test(path)) return unwrap(gateway.GET(path as never, { params, signal } as never) as never)
  const answer: Promise<{ data?: string; response: Response }> = gateway.GET(path as never, { params, signal, parseAs: 'text' } as never)
  const parse = path.startsWith('/v1/approvals') ? parseVerbatimJson : parseExactJson
  return withTags(parse(await unwrap(answer)) as ResponseBody<P>, (await answer).response)
}

/** Builds query options, as in `useSuspenseQuery(read('/v1/runs/{id}', { path: { id } }))`. The query key starts with the path. */
export function read<P extends Reads>(path: P, params: RequestParams<P> = {}) {
  return queryOptions({
    queryKey: [path, params] as const,
    queryFn: ({ signal }) => load(path, params, signal),
  })
}

/** Returns a random ID. Browsers provide `crypto.randomUUID` only in secure contexts. */
export const randomId = () => Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, '0')).join('')
