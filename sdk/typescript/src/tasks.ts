import { Attempt, isLeased, type LeasedTask, type TaskState } from './attempt.js'
import { Client, activeReplay, data, offlineMode } from './client.js'
import { findJob, job } from './jobs.js'
import { toJson } from './json.js'
import { Replay } from './replays.js'
import { isStream } from './streams.js'
import { ResponseCopy, drain, restore } from './task-responses.js'

export type { TaskState }

export interface TaskContext {
  /** Aborts when the attempt is over, but never while one of its actions runs. Pass it to your framework. */
  signal: AbortSignal
  /** The name under which the task was started. */
  name: string
}

export interface TaskOptions<Input> {
  /** The webhook channel that calls your `handler` whenever the task is ready. */
  channel?: string
  /** How many seconds the process may be silent before another one gets the task. The default is 30. */
  lease?: number
  /** Runs one task at a time for each key. The default policy is `queue`. */
  concurrency?: { key: (input: Input) => string | number; policy?: 'queue' | 'skip' | 'replace' }
  client?: Client
}

export interface StartOptions {
  /** The end user whose sessions, memory and budget the task uses. */
  onBehalfOf?: string
  /** The user's request. Taint tracking then trusts it and nothing else in the task's prompts. */
  task?: string
}

export interface RunOptions extends StartOptions {
  /** How many seconds to wait for a person, for the concurrency key or for another process before throwing Waiting. The default is 10. */
  wait?: number
}

/** The task has not ended yet. A worker continues it, and asking again later returns its output. */
export class Waiting extends Error {
  readonly run: string
  readonly status: TaskState['status']
  readonly waitingFor: TaskState['waitingFor']

  constructor({ name, run, status, waitingFor }: TaskState) {
    super(`The task ${name} has not ended yet, and is ${status}. To see why, run: signalbox runs why ${run}`)
    this.run = run
    this.status = status
    this.waitingFor = waitingFor
  }
}

/** The task has faulted or was cancelled, so it has no output. */
export class TaskError extends Error {
  readonly run: string
  readonly status: TaskState['status']
  /** The stable error code, which is `key_in_use` if the task was skipped or replaced. */
  readonly code: string | undefined

  constructor({ name, run, status, error, errorCode }: TaskState) {
    super(`The task ${name} ${status === 'faulted' ? 'has faulted' : 'was cancelled'}. ${error ? `${error} ` : ''}To see why, run: signalbox runs why ${run}`)
    this.run = run
    this.status = status
    this.code = errorCode
  }
}

const DEFAULT_WAIT_SECONDS = 10

const hasEnded = ({ status }: TaskState): boolean => ['completed', 'faulted', 'cancelled'].includes(status)
const isReplaying = (): boolean => activeReplay() !== undefined || findJob() instanceof Replay

function outputOf(state: TaskState): unknown {
  if (state.status === 'completed') return restore(state.output ?? null)
  throw hasEnded(state) ? new TaskError(state) : new Waiting(state)
}

/** A function that Signalbox gives to one process at a time until it has returned. Create it with `task`. */
export class Task<Input, Output> {
  /** @internal */
  readonly leaseSeconds: number
  readonly #work: (input: Input, context: TaskContext) => Output | Promise<Output>
  readonly #options: TaskOptions<Input>

  constructor(readonly entryPoint: string, work: (input: Input, context: TaskContext) => Output | Promise<Output>, options: TaskOptions<Input>) {
    this.leaseSeconds = options.lease ?? 30
    this.#work = work
    this.#options = options
  }

  /**
   * Starts the task of this name and runs its function here, or returns the stored output if it has completed. Throws Waiting if it
   * has not ended, a TaskError if it has no output, and the function's own error. A worker then tries again, except after an ActionError.
   * If the function returns a Response, this returns it at once, and the task completes when its body has ended.
   */
  async run(name: string, input: Input, { wait = DEFAULT_WAIT_SECONDS, ...options }: RunOptions = {}): Promise<Output> {
    if (isReplaying()) return this.#replay(name, input)
    const client = this.#client()
    const processId = crypto.randomUUID()
    const end = Date.now() + wait * 1000
    const state = await this.#start(client, name, input, options, processId, end)
    if (!isLeased(state)) return hasEnded(state) ? outputOf(state) as Output : this.result(name, { wait: (end - Date.now()) / 1000 })
    const attempt = new Attempt(client, state, processId, this.leaseSeconds, Math.min(Math.max(Math.ceil(wait), 1), 86_400))
    return new Promise((resolve, reject) => {
      let copy: ResponseCopy | undefined
      let isDrained = false
      const work = async (): Promise<unknown> => {
        const output = await this.#call(attempt, state, (response) => {
          copy = new ResponseCopy(response)
          resolve(copy.response as Output)
          return copy
        })
        isDrained = true
        return output
      }
      attempt.execute(work).then((ended) => copy ? copy.close(!isDrained) : resolve(outputOf(ended) as Output)).catch((error: unknown) => {
        if (!copy) return reject(error)
        console.warn(`An attempt of the task ${name} in the run ${state.run} has failed.`, error)
        copy.fail(error)
      })
    })
  }

  /** Starts the task of this name for a worker, or returns it if it exists. Offline and in a replay, this also runs it. */
  async start(name: string, input: Input, options: StartOptions = {}): Promise<TaskState> {
    if (isReplaying()) {
      const output = await this.#replay(name, input)
      if (output instanceof Response) await output.arrayBuffer()
      return { name, run: findJob()?.run ?? '', entryPoint: this.entryPoint, status: 'completed', failures: 0, waitingFor: [] }
    }
    const client = this.#client()
    const processId = offlineMode.answer && crypto.randomUUID()
    const state = await this.#start(client, name, input, options, processId, Date.now() + DEFAULT_WAIT_SECONDS * 1000)
    return processId && isLeased(state) ? this.continue(new Attempt(client, state, processId, this.leaseSeconds, 1), state) : state
  }

  /** Returns the output of the task of this name, and throws like `run` if it has none after `wait` seconds. It never runs the function. */
  async result(name: string, { wait = 0 }: { wait?: number } = {}): Promise<Output> {
    const client = this.#client()
    const end = Date.now() + wait * 1000
    for (let api = client.openingApi; ; api = client.waitingApi) {
      const seconds = Math.min(Math.ceil((end - Date.now()) / 1000), 30)
      const state = data(await api.GET('/v1/tasks/{name}', { params: { path: { name }, query: seconds > 0 ? { wait: String(seconds) } : {} } }))
      if (state.entryPoint !== this.entryPoint) throw new TypeError(`The task ${name} belongs to the function ${state.entryPoint}, and not to ${this.entryPoint}.`)
      if (hasEnded(state) || Date.now() >= end) return outputOf(state) as Output
    }
  }

  /** @internal Runs an attempt that has no requester. */
  continue(attempt: Attempt, state: LeasedTask): Promise<TaskState> {
    return attempt.execute(() => this.#call(attempt, state))
  }

  /** Calls the function with the stored input, which is the same in every attempt, and returns the output to store. */
  async #call({ signal }: Attempt, { name, input = null }: LeasedTask, copyOf?: (response: Response) => ResponseCopy): Promise<unknown> {
    const output = await this.#work(input as Input, { signal, name })
    if (!(output instanceof Response)) return this.#stored(output)
    const copy = output.body && !signal.aborted ? copyOf?.(output) : undefined
    return drain(output, signal, (chunk) => copy?.write(chunk))
  }

  #stored(output: unknown): unknown {
    if (isStream(output)) throw new TypeError(`The task ${this.entryPoint} returned a stream, which cannot be stored. Return a Response with that stream as its body.`)
    return toJson(output, `The output of the task ${this.entryPoint}`)
  }

  #input(input: Input): unknown {
    return toJson(input, `The input of the task ${this.entryPoint}`)
  }

  #replay(name: string, input: Input): Promise<Output> {
    const work = async (): Promise<Output> => {
      const output = await this.#work(this.#input(input) as Input, { signal: new AbortController().signal, name })
      return output instanceof Response ? output : this.#stored(output) as Output
    }
    return findJob() instanceof Replay ? work() : job(name, work, { client: this.#client() })
  }

  /** Also claims the task if there is a process for it. No worker runs offline, so a queued task then waits here until `end`. */
  async #start(client: Client, name: string, input: Input, { onBehalfOf, task: request }: StartOptions, processId: string | undefined, end: number): Promise<TaskState> {
    const { channel, concurrency } = this.#options
    const body = {
      entryPoint: this.entryPoint, input: this.#input(input), onBehalfOf, task: request, channel,
      ...(processId && { claim: true, leaseSeconds: this.leaseSeconds }),
      ...(concurrency && { concurrency: { key: this.#keyText(concurrency.key(input)), policy: concurrency.policy ?? 'queue' } }),
    }
    for (;;) {
      const state = data(await client.openingApi.PUT('/v1/tasks/{name}', { params: { path: { name }, header: { 'Signalbox-Process': processId } }, body }))
      if (!offlineMode.answer || state.status !== 'queued' || Date.now() >= end) return state
      await new Promise((go) => setTimeout(go, 10))
    }
  }

  #keyText(key: unknown): string {
    if (Number.isFinite(key) || (typeof key === 'string' && key !== '')) return String(key)
    throw new TypeError(`The concurrency key of the task ${this.entryPoint} is ${JSON.stringify(key)}. Return a number or a text that is not empty.`)
  }

  /** A task is defined on import, when there may be no key yet. */
  #client(): Client {
    return this.#options.client ?? new Client()
  }
}

/**
 * Defines a task. Its input and output are JSON, and it may also return a Response. Every attempt runs the function from its
 * beginning, and gets the recorded results of the earlier attempts' model calls and actions. `name` is the one that workers claim.
 */
export function task<Input, Output>(name: string, work: (input: Input, context: TaskContext) => Output | Promise<Output>, options: TaskOptions<Input> = {}): Task<Input, Output> {
  return new Task(name, work, options)
}
