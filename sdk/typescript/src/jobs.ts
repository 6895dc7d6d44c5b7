import { Client, SignalboxError, data, type HistoryEvent } from './client.js'

export interface Tool {
  name: string
  description?: string
  inputSchema: Record<string, unknown>
}

/** The result of a tool call, as text for the model. If `approval` is set, the call is still waiting for that approval. */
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

/** An open job. `run` is the ID of its run. */
export class Job {
  /** Options for OpenAI's client, and for `createOpenAI`. */
  readonly model: { baseURL: string; apiKey: string; defaultHeaders: Record<string, string>; headers: Record<string, string> }
  /** The URL and headers for an MCP client. */
  readonly mcp: { url: string; headers: Record<string, string> }
  /** The approval IDs of interrupted calls that have not been repeated yet, keyed by call. */
  readonly interrupted = new Map<string, string>()
  /** Opening a job again starts the work again, so each opening counts as a new process. */
  readonly #process = { 'Signalbox-Process': crypto.randomUUID() }

  constructor(readonly client: Client, readonly name: string, readonly run: string) {
    const base = `${client.url}/jobs/${encodeURIComponent(name)}`
    this.model = { baseURL: `${base}/v1`, apiKey: client.key, defaultHeaders: this.#process, headers: this.#process }
    this.mcp = { url: `${base}/mcp`, headers: { ...this.#process, Authorization: `Bearer ${client.key}` } }
  }

  /** Lists the tools that the API key may call. */
  async tools(): Promise<Tool[]> {
    return (await this.#rpc<{ tools: Tool[] }>('tools/list', {})).tools
  }

  /**
   * Calls a tool and waits for its result. With `interrupt`, returns early if the call needs approval.
   * `key` distinguishes calls that are otherwise identical.
   */
  async call(name: string, input: unknown, { interrupt, key }: { interrupt?: boolean; key?: string } = {}): Promise<Result> {
    const params = { name, arguments: input, _meta: { 'io.signalbox/key': key } }
    for (;;) {
      const { content, isError, _meta: meta } = await this.#rpc<Called>('tools/call', params, interrupt ? '1' : undefined)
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

  /** Yields the events of the job's history until the job ends. */
  events(): AsyncGenerator<HistoryEvent> {
    return this.client.events(this.run)
  }

  async #rpc<T>(method: string, params: object, hold?: string): Promise<T> {
    const body = { jsonrpc: '2.0', id: 1, method, params }
    const reply = data(await this.client.api.POST('/jobs/{job}/mcp', { params: { path: { job: this.name }, query: { hold }, header: this.#process }, body })) as { result: T; error?: { message: string } }
    if (reply.error) throw new SignalboxError(200, reply.error)
    return reply.result
  }
}

/**
 * Opens or resumes a job. Throws a SignalboxError (409) if the job has already ended.
 * The job ends when `work` returns. If `work` throws or leaves a call pending, the job stays open
 * until it has received no requests for `idle` seconds.
 */
export async function job<T>(name: string, work: (job: Job) => Promise<T>, { client = new Client(), idle }: { client?: Client; idle?: number } = {}): Promise<T> {
  const path = { job: name }
  const opened = new Job(client, name, data(await client.api.PUT('/jobs/{job}', { params: { path, query: { idle: idle?.toString() } } })).id)
  const result = await work(opened)
  const run = data(await client.api.GET('/jobs/{job}', { params: { path } }))
  if (opened.interrupted.size === 0 && run.status === 'waiting' && run.waitingFor.length === 0) data(await client.api.DELETE('/jobs/{job}', { params: { path } }))
  return result
}
