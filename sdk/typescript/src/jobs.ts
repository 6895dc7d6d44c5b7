import { Client, SignalboxError, activeReplay, data, type HistoryEvent } from './client.js'

export interface Tool {
  name: string
  description?: string
  inputSchema: Record<string, unknown>
}

/** The result of a tool call. If `approval` is set, the call is still waiting for that approval. */
export interface Result {
  /** The tool's own text. */
  text: string
  failed: boolean
  approval?: string
  /** The gateway's remarks on the call. */
  notes: string[]
  /** The arguments that were sent instead, if an approver changed them. */
  editedArguments?: Record<string, unknown>
  /** The text with its notes, as the gateway sent them. */
  forModel: string
}

interface Called {
  content: { text?: string }[]
  isError?: boolean
  _meta?: { 'io.signalbox/pending'?: { kind?: string; id: string }; 'io.signalbox/editedArguments'?: Record<string, unknown> }
}

const REPEATED = 'This call was not made again. The result is that of an equal, earlier call in this job.'
/** The field of `_meta` that announces each note and the start of its text, last note first. */
const NOTES = [
  ['io.signalbox/repeated', REPEATED],
  ['io.signalbox/mayRepeat', 'This call was made, and an equal call was made earlier in this job.'],
  ['io.signalbox/editedArguments', 'An approver changed the arguments of this call to: '],
] as const

function readResult({ content, isError, _meta: meta = {} }: Called): Result {
  const blocks = content.flatMap((part) => part.text ?? [])
  const forModel = blocks.join('\n')
  const notes: string[] = []
  for (const [field, start] of NOTES) {
    const last = blocks[blocks.length - 1]
    if (field in meta && last?.startsWith(start) && !last.includes('\n')) notes.unshift(...blocks.splice(-1))
  }
  let text = blocks.join('\n')
  if ('io.signalbox/repeated' in meta && text.startsWith(`${REPEATED}\n`)) {
    notes.unshift(REPEATED)
    text = text.slice(REPEATED.length + 1)
  }
  const editedArguments = meta['io.signalbox/editedArguments']
  return { text, failed: isError ?? false, notes, forModel, ...(editedArguments && { editedArguments }) }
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
  readonly #path: string
  readonly name: string

  constructor(readonly client: Client, name: string, readonly run: string, path = `/jobs/${encodeURIComponent(name)}`) {
    const replay = activeReplay()
    const base = replay ?? client.url + path
    this.#path = path
    const key = replay ? process.env.SIGNALBOX_KEY ?? '' : client.key
    this.name = replay ? decodeURIComponent(replay.slice(replay.lastIndexOf('/') + 1)) : name
    this.model = { baseURL: `${base}/v1`, apiKey: key, defaultHeaders: this.#process, headers: this.#process }
    this.mcp = { url: `${base}/mcp`, headers: { ...this.#process, Authorization: `Bearer ${key}` } }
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
      const called = await this.#rpc<Called>('tools/call', params, interrupt ? '1' : undefined)
      const { _meta: meta } = called
      const pending = meta?.['io.signalbox/pending']
      if (!pending) {
        this.interrupted.delete(JSON.stringify(params))
        return readResult(called)
      }
      if (interrupt && pending.kind === 'approval') {
        this.interrupted.set(JSON.stringify(params), pending.id)
        return { ...readResult(called), failed: false, approval: pending.id }
      }
    }
  }

  /** Yields the events of the job's history until the job ends. */
  events(): AsyncGenerator<HistoryEvent> {
    return this.client.events(this.run)
  }

  async #rpc<T>(method: string, params: object, hold?: string): Promise<T> {
    const body = { jsonrpc: '2.0', id: 1, method, params }
    const reply = data(await this.client.api.POST(`${this.#path}/mcp` as '/jobs/{job}/mcp', { params: { path: { job: this.name }, query: { hold }, header: this.#process }, body })) as { result: T; error?: { message: string } }
    if (reply.error) throw new SignalboxError(200, reply.error)
    return reply.result
  }
}

/**
 * Opens or resumes a job. Throws a SignalboxError (409) if the job has already ended.
 * The job ends when `work` returns. If `work` throws or leaves a call pending, the job stays open
 * until it has received no requests for `idle` seconds.
 * `task` is the user's request. Taint tracking then trusts it and nothing else in the job's prompts.
 * `onBehalfOf` names the end user whose sessions, memory and budget the job uses.
 * Under `signalbox suites replay` and `signalbox suites eval`, this joins their replay job instead, whatever the name is.
 */
export async function job<T>(name: string, work: (job: Job) => Promise<T>, { client = new Client(), idle, ...body }: { client?: Client; idle?: number; task?: string; onBehalfOf?: string } = {}): Promise<T> {
  const path = { job: name }
  const opened = new Job(client, name, data(await client.api.PUT('/jobs/{job}', { params: { path, query: { idle: idle?.toString() } }, body })).id)
  const result = await work(opened)
  const run = data(await client.api.GET('/jobs/{job}', { params: { path } }))
  if (opened.interrupted.size === 0 && run.status === 'waiting' && run.waitingFor.length === 0) data(await client.api.DELETE('/jobs/{job}', { params: { path } }))
  return result
}
