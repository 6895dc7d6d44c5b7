import { EventSourceParserStream } from 'eventsource-parser/stream'
import createClient, { type Client as Api } from 'openapi-fetch'
import { SignalboxError, errorOf } from './error.js'
import type { components, paths } from './schema.js'

export { SignalboxError }
export type HistoryEvent = components['schemas']['HistoryEvent']

export interface Options {
  /** The URL of the gateway. The default is SIGNALBOX_URL. */
  url?: string
  /** The API key. The default is SIGNALBOX_KEY. */
  key?: string
  /** How long to retry while the gateway is unavailable, in milliseconds. The default is one minute. */
  patience?: number
}

/** Returns the body of a `Client.api` response. Throws a SignalboxError for a status other than 2xx. */
export function data<T>(reply: { data?: T; error?: unknown; response: Response }): T {
  if (!reply.response.ok) throw errorOf(reply.response.status, reply.error ?? {})
  return reply.data as T
}

/** Returns the address of the replay job that `signalbox suites replay` or `signalbox suites eval` has opened for this process. */
export const activeReplay = (): string | undefined => process.env.SIGNALBOX_REPLAY || undefined

/** Returns the response, unless it is a success that does not confirm replay mode. An older gateway opens a real job instead. */
async function confirmed(response: Response): Promise<Response> {
  if (!response.ok) return response
  const body = await response.clone().json().catch(() => undefined) as { replay?: { of?: unknown } } | undefined
  if (typeof body?.replay?.of === 'string') return response
  throw new SignalboxError(409, { detail: 'The gateway did not confirm replay mode, so it would execute tools for real. Upgrade every node of the gateway.' })
}

const REQUEST_TIMEOUT_MS = 120_000
export const pause = (): Promise<void> => new Promise((go) => setTimeout(go, 1000))

/**
 * The API client. It retries requests while the gateway is unavailable. A retried POST takes effect only once.
 * While SIGNALBOX_REPLAY is set, every request that could change something goes to that replay job, whatever `url` and `key` are.
 */
export class Client {
  readonly url: string
  readonly key: string
  /** The whole HTTP API, typed by its OpenAPI document. */
  readonly api: Api<paths>
  readonly patience: number

  constructor({ url = process.env.SIGNALBOX_URL ?? 'http://127.0.0.1:7420', key = process.env.SIGNALBOX_KEY, patience = 60_000 }: Options = {}) {
    if (!key) throw new Error('No API key was provided. Pass the `key` option or set SIGNALBOX_KEY.')
    this.url = url.replace(url === activeReplay() ? /\/(?:jobs|replays)\/[^/]+$/ : /\/$/, '')
    this.key = key
    this.patience = patience
    this.api = createClient<paths>({ baseUrl: this.url, headers: { Authorization: `Bearer ${key}` }, fetch: (request) => this.#route(request) })
  }

  /** Yields each event of the run's history once, until the run ends. Reconnects if the gateway restarts. */
  async *events(id: string, after = 0): AsyncGenerator<HistoryEvent> {
    for (;;) {
      const headers = { Accept: 'text/event-stream', 'Last-Event-ID': String(after) }
      const stream = data(await this.api.GET('/v1/runs/{id}/history', { params: { path: { id } }, headers, parseAs: 'stream' }))
      try {
        for await (const message of stream?.pipeThrough(new TextDecoderStream()).pipeThrough(new EventSourceParserStream()) ?? []) {
          const event = JSON.parse(message.data) as HistoryEvent
          after = event.seq
          yield event
        }
      } catch (broken) {
        if (broken instanceof SyntaxError) throw broken
      }
      const { endedAt } = data(await this.api.GET('/v1/runs/{id}', { params: { path: { id } } }))
      const rest = data(await this.api.GET('/v1/runs/{id}/history', { params: { path: { id }, query: { after, limit: 1 } } }))
      if (endedAt && typeof rest === 'object' && rest.items.length === 0) return
      await pause()
    }
  }

  async #route(request: Request): Promise<Response> {
    const { method, signal } = request
    const { pathname, search } = new URL(request.url)
    const path = pathname.slice(new URL(this.url).pathname.replace(/\/$/, '').length)
    const inJob = /^\/(?:jobs|replays)\/[^/]+(\/.*)?$/.exec(path)
    const isJobItself = inJob !== null && !inJob[1]
    const replay = activeReplay()
    if (!replay || (method === 'GET' && !inJob)) {
      if (method === 'POST' && !inJob && !request.headers.has('Idempotency-Key')) request.headers.set('Idempotency-Key', crypto.randomUUID())
      const body = isJobItself && method === 'PUT' ? await request.clone().json().catch(() => undefined) as { replay?: unknown } | undefined : undefined
      const response = await this.#send(request)
      return body?.replay === undefined ? response : confirmed(response)
    }
    const headers = new Headers(request.headers)
    headers.set('Authorization', `Bearer ${process.env.SIGNALBOX_KEY}`)
    if (isJobItself) {
      // The replay is already open, and its opener ends it.
      return method === 'DELETE' ? new Response(null, { status: 204 }) : confirmed(await this.#send(new Request(replay, { headers, signal })))
    }
    const content = request.body ? { body: await request.arrayBuffer() } : {}
    return this.#send(new Request(replay + (inJob?.[1] ?? path) + search, { method, headers, signal, ...content }))
  }

  async #send(request: Request): Promise<Response> {
    for (const end = Date.now() + this.patience; ; await pause()) {
      try {
        const response = await fetch(request.clone(), { signal: AbortSignal.any([request.signal, AbortSignal.timeout(REQUEST_TIMEOUT_MS)]) })
        if (response.status !== 503 || Date.now() > end) return response
        await response.body?.cancel()
      } catch (error) {
        if (request.signal.aborted || Date.now() > end) throw error
      }
    }
  }
}
