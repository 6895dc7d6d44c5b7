import type { TaskState } from './attempt.js'
import { offlineMode } from './client.js'

/** A call of an action. After an edit, `arguments` are those with which the function ran. */
export interface Call {
  /** The name of its job or task. */
  job: string
  name: string
  arguments: Record<string, unknown>
  status: 'waiting' | 'running' | 'completed' | 'rejected' | 'failed' | 'unknown'
  result?: unknown
}

/** An object approves the call with those arguments changed. */
export type Decision = 'approve' | 'reject' | { arguments: Record<string, unknown> }

export interface OfflineOptions {
  /** Decides each call of an action that has approvers. Without it, such a call fails, and so does its job or task. */
  decide?: (call: Call) => Decision | Promise<Decision>
  /** Answers the requests of `sharedModel` and `job.model`. Without it, they fail. */
  model?: (request: Request) => Response | Promise<Response>
}

export interface Offline {
  /** The calls of actions, in the order of their first requests. */
  readonly calls: readonly Call[]
  /** Ends the offline mode, and forgets its jobs and tasks. */
  close(): void
}

/** Until `close`, jobs, tasks and actions in this process need no gateway, key or network. Policies and guardrails do not apply. */
export function offline(options: OfflineOptions = {}): Offline {
  if (offlineMode.answer) throw new Error('The offline mode is already on. Call close() on the earlier one first.')
  const gateway = new OfflineGateway(options)
  const answer = offlineMode.answer = (request) => gateway.answer(request)
  return { calls: gateway.calls, close: () => { if (offlineMode.answer === answer) offlineMode.answer = undefined } }
}

interface LocalJob {
  name: string
  status: TaskState['status']
  /** The calls by their parameters and their place among the equal calls of a process. */
  steps: Map<string, Step>
  /** A mistake of the test. It fails every later request, because a framework may hand the first error to its model. */
  mistake?: string
  task?: { entryPoint: string; input: unknown; onBehalfOf?: string; concurrency?: { key: string; policy: string }; output?: unknown }
  /** The earlier tasks that had its concurrency key when it was started. */
  ahead?: LocalJob[]
  /** The reason, if it was skipped or replaced. */
  loss?: string
  /** The error, if it has faulted. */
  fault?: string
}

interface Step {
  call: Call
  /** The ID under which each process has requested the call. */
  requests: Map<string, string>
  error?: string
}

interface Message {
  id: string
  method: string
  params: {
    name: string
    arguments: Record<string, unknown>
    _meta: { 'io.signalbox/key': string | null; 'io.signalbox/action'?: { approval?: object } }
    lease: string
    result?: unknown
    error?: string
    unknown?: string
  }
}

/** Keeps a caller that polls from starving the work that it waits for. */
const moment = (): Promise<void> => new Promise((go) => setTimeout(go, 10))

const refusal = (status: number, detail: string, code?: string): Response => Response.json({ detail, code, error: { message: detail } }, { status })

/** Answers the SDK's requests from memory, so that a test runs the same code of the SDK as production does. */
class OfflineGateway {
  readonly calls: Call[] = []
  readonly #jobs = new Map<string, LocalJob>()

  constructor(readonly options: OfflineOptions) {}

  async answer(request: Request): Promise<Response> {
    const { pathname } = new URL(request.url)
    const [, kind, name = '', rest] = /\/(jobs|leases|v1\/tasks|v1\/task-leases)\/([^/]+)(.*)/.exec(pathname) ?? []
    if (!kind) return refusal(400, `The offline mode cannot answer ${request.method} ${pathname}. Test this against a gateway.`)
    const id = `${kind === 'jobs' ? 'job' : 'task'}/${name}`
    if (new URL(request.url).searchParams.has('wait')) await moment()
    // Nothing is awaited between finding a job and changing it, so only one of two starts gets the lease.
    const body: unknown = request.method !== 'GET' && ['', '/mcp'].includes(rest) ? await request.json().catch(() => ({})) : undefined
    if (request.method === 'PUT' && !this.#jobs.has(id)) this.#jobs.set(id, { name: decodeURIComponent(name), status: 'ready', steps: new Map() })
    const job = this.#jobs.get(id)
    if (!job) return refusal(404, `There is no job or task named ${name}.`, 'not_found')
    if (job.mistake) return refusal(400, job.mistake)
    if (rest && job.loss && (body as Message | undefined)?.method !== 'signalbox/report') return refusal(409, job.loss, 'lease_lost')
    if (rest === '/mcp') return this.#rpc(job, request.headers.get('Signalbox-Process') ?? '', body as Message)
    if (rest) return this.options.model?.(request) ?? refuse(job, 'The offline mode has no model. Pass the option `model` to offline(), or give your agent a mock model.')
    return kind === 'jobs' ? onJob(job, request.method) : onTask(job, request.method, body as TaskRequest | undefined, [...this.#jobs.values()])
  }

  async #rpc(job: LocalJob, processId: string, { id, method, params }: Message): Promise<Response> {
    if (method === 'signalbox/declare' || method === 'signalbox/withdraw') return Response.json({ result: {} })
    if (method === 'signalbox/report') {
      const step = job.steps.get(params.lease)
      if (step && 'result' in params) Object.assign(step.call, { status: 'completed', result: params.result })
      else if (step && (step.error = params.error ?? params.unknown) !== undefined) step.call.status = 'error' in params ? 'failed' : 'unknown'
      return Response.json({ result: { pending: false } })
    }
    const { name, arguments: input, _meta: meta } = params
    const action = meta?.['io.signalbox/action']
    if (!action) return refuse(job, 'The offline mode has no gateway tools. Test them against a gateway.')
    const stepKey = meta['io.signalbox/key']
    const keyAt = (place: number): string => JSON.stringify([job.name, name, stepKey ?? [input, place]])
    let place = 0
    if (!stepKey) while ((job.steps.get(keyAt(place))?.requests.get(processId) ?? id) !== id) place++
    const key = keyAt(place)
    const known = job.steps.get(key)
    const step = known ?? { call: { job: job.name, name, arguments: input, status: 'waiting' }, requests: new Map<string, string>() }
    step.requests.set(processId, id)
    job.steps.set(key, step)
    const { call } = step
    const respond = (field: string, value: unknown): Response => Response.json({ result: { _meta: { [`io.signalbox/${field}`]: value } } })
    if (!known) {
      this.calls.push(call)
      const decision = action.approval ? await this.#decide(call).catch((error: unknown) => refuse(job, error instanceof Error ? error.message : String(error))) : 'approve'
      if (decision instanceof Response) return decision
      if (typeof decision === 'object') call.arguments = { ...input, ...decision.arguments }
      call.status = decision === 'reject' ? 'rejected' : 'running'
      if (decision !== 'reject') return respond('execute', { arguments: call.arguments, idempotencyKey: `offline-${crypto.randomUUID()}`, lease: key, leaseSeconds: 30 })
    }
    if (call.status === 'completed') return respond('result', call.result)
    if (call.status === 'waiting' || call.status === 'running') return moment().then(() => respond('pending', {}))
    const message = step.error ?? 'A person rejected this call, so it was not made.'
    return respond('failure', { kind: call.status, message, detail: message })
  }

  async #decide(call: Call): Promise<Decision> {
    if (!this.options.decide) throw new Error(`The protected function ${call.name} needs an approval. Pass the option \`decide\` to offline().`)
    const decision = await this.options.decide(call)
    if (decision === 'approve' || decision === 'reject' || decision?.arguments) return decision
    throw new TypeError(`The callback \`decide\` returned ${JSON.stringify(decision)} for ${call.name}. Return 'approve', 'reject' or { arguments }.`)
  }
}

function refuse(job: LocalJob, mistake: string): Response {
  return refusal(400, job.mistake = mistake)
}

function onJob(job: LocalJob, method: string): Response {
  if (method === 'PUT' && job.status === 'completed') return refusal(409, `The job ${job.name} has ended.`, 'job_ended')
  if (method === 'DELETE') job.status = 'completed'
  return Response.json({ id: `${job.name}.job`, status: job.status === 'completed' ? 'completed' : 'waiting', waitingFor: [] })
}

type TaskRequest = NonNullable<LocalJob['task']> & { claim?: boolean; report?: string; error?: string; permanent?: boolean }

const isOpen = ({ status }: LocalJob): boolean => !['completed', 'faulted', 'cancelled'].includes(status)

/** A replaced task keeps its key until its running actions have ended. */
const holdsKey = (job: LocalJob): boolean => isOpen(job) || [...job.steps.values()].some(({ call }) => call.status === 'running')

function enqueue(job: LocalJob, start: TaskRequest, jobs: LocalJob[]): TaskRequest {
  const { key, policy } = start.concurrency ?? {}
  job.status = 'queued'
  job.ahead = jobs.filter((it) => key !== undefined && it.task?.concurrency?.key === key && holdsKey(it))
  for (const other of job.ahead) {
    if (policy === 'skip') Object.assign(job, { status: 'cancelled', loss: `It was skipped, because ${other.name}.job has its key.` })
    else if (policy === 'replace' && isOpen(other)) Object.assign(other, { status: 'cancelled', loss: `It was replaced by ${job.name}.job.` })
  }
  return start
}

function onTask(job: LocalJob, method: string, body: TaskRequest | undefined, jobs: LocalJob[]): Response {
  let isHeld = false
  if (method === 'PUT' && body) {
    const { entryPoint, input, onBehalfOf, concurrency } = job.task ??= enqueue(job, body, jobs)
    if (JSON.stringify([entryPoint, input, onBehalfOf, concurrency]) !== JSON.stringify([body.entryPoint, body.input, body.onBehalfOf, body.concurrency])) {
      return refusal(409, 'A task with this name was started with another function, input, key or end user. Use a new name for new work.', 'job_in_use')
    }
    if (job.status === 'queued' && !job.ahead?.some(holdsKey)) job.status = 'ready'
    isHeld = job.status === 'ready'
    if (isHeld) job.status = 'leased'
  } else if (body && job.task && !job.loss && !job.fault) {
    isHeld = body.report === 'running'
    if (body.permanent) Object.assign(job, { status: 'faulted', fault: body.error })
    else if (!isHeld) job.status = body.report === 'returned' ? 'completed' : 'ready'
    job.task.output = body.output
  }
  const id = encodeURIComponent(job.name)
  const lease = isHeld ? { id: job.name, path: `/leases/${id}` } : undefined
  const { entryPoint, input, output } = job.task ?? {}
  const waitingFor = job.status === 'queued' ? job.ahead?.filter(holdsKey).slice(-1).map((it) => ({ kind: 'queue', id: `${it.name}.job` })) : []
  const failure = job.fault ? { error: job.fault, errorCode: 'task_failed' } : job.loss && { error: job.loss, errorCode: 'key_in_use' }
  return Response.json({ name: job.name, run: `${job.name}.job`, entryPoint, status: job.status, input, output, failures: 0, waitingFor, lease, ...failure })
}
