import { Client, SignalboxError, data, type HistoryEvent } from './client.js'

export interface Tool {
  name: string
  description?: string
  inputSchema: Record<string, unknown>
}

/** What a model is to be told. With `approval`, its id, the call has not been made yet. */
export interface Result {
  text: string
  failed: boolean
  approval?: string
}

interface Called {
  content: { text?: string }[]
  isError?: boolean
  _meta?: { 'io.signalbox/pending'?: { kind?: string; id: string } }
}

const LIFE = { 'Signalbox-Process': crypto.randomUUID() }

/** An open job; `run` is the id of its run. */
export class Job {
  /** Options for OpenAI's client, and for `createOpenAI`. */
  readonly model: { baseURL: string; apiKey: string; defaultHeaders: Record<string, string>; headers: Record<string, string> }
  /** For an MCP client. */
  readonly mcp: { url: string; headers: Record<string, string> }
  /** Approvals whose calls have not been come back for, by call. */
  readonly interrupted = new Map<string, string>()

  constructor(readonly client: Client, readonly name: string, readonly run: string) {
    const door = `${client.url}/jobs/${encodeURIComponent(name)}`
    this.model = { baseURL: `${door}/v1`, apiKey: client.key, defaultHeaders: LIFE, headers: LIFE }
    this.mcp = { url: `${door}/mcp`, headers: { ...LIFE, Authorization: `Bearer ${client.key}` } }
  }

  /** All that the key may call. */
  async tools(): Promise<Tool[]> {
    return (await this.#ask<{ tools: Tool[] }>('tools/list', {})).tools
  }

  /** Waits for the result, with `interrupt` not for a person. `key` tells apart calls that are otherwise the same. */
  async call(name: string, input: unknown, { interrupt, key }: { interrupt?: boolean; key?: string } = {}): Promise<Result> {
    const params = { name, arguments: input, _meta: { 'io.signalbox/key': key } }
    for (;;) {
      const { content, isError, _meta: meta } = await this.#ask<Called>('tools/call', params, interrupt ? '1' : undefined)
      const text = content.flatMap((part) => part.text ?? []).join('\n')
      const pending = meta?.['io.signalbox/pending']
      if (!pending) {
        this.interrupted.delete(JSON.stringify(params))
        return { text, failed: isError ?? false }
      }
      if (interrupt && pending.kind === 'approval') {
        this.interrupted.set(JSON.stringify(params), pending.id)
        return { text, failed: false, approval: pending.id }
      }
    }
  }

  /** The job's history, live until it ends. */
  events(): AsyncGenerator<HistoryEvent> {
    return this.client.events(this.run)
  }

  async #ask<T>(method: string, params: object, hold?: string): Promise<T> {
    const body = { jsonrpc: '2.0', id: 1, method, params }
    const reply = data(await this.client.api.POST('/jobs/{job}/mcp', { params: { path: { job: this.name }, query: { hold }, header: LIFE }, body })) as { result: T; error?: { message: string } }
    if (reply.error) throw new SignalboxError(200, reply.error)
    return reply.result
  }
}

/**
 * Opens the job or goes on in it; throws a SignalboxError (409) where it has ended.
 * It ends with `work`, unless that throws or leaves a call open; then after `idle` seconds without requests.
 */
export async function job<T>(name: string, work: (job: Job) => Promise<T>, { client = new Client(), idle }: { client?: Client; idle?: number } = {}): Promise<T> {
  const path = { job: name }
  const opened = new Job(client, name, data(await client.api.PUT('/jobs/{job}', { params: { path, query: { idle: idle?.toString() } } })).id)
  const result = await work(opened)
  const run = data(await client.api.GET('/jobs/{job}', { params: { path } }))
  if (opened.interrupted.size === 0 && run.status === 'waiting' && run.waitingFor.length === 0) data(await client.api.DELETE('/jobs/{job}', { params: { path } }))
  return result
}
