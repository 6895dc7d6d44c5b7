import { ActionError, outsideAction } from './actions.js'
import { data, pause, type Client } from './client.js'
import { createContext } from './context.js'
import { SignalboxError } from './error.js'
import { Job } from './jobs.js'
import type { components } from './schema.js'

export type TaskState = components['schemas']['JobTask']
export type LeasedTask = TaskState & Required<Pick<TaskState, 'lease'>>
type Report = components['schemas']['JobTaskReport']

export const isLeased = (state: TaskState | undefined): state is LeasedTask => state?.lease !== undefined

/** The attempt whose protected step is running. */
const protecting = createContext<Attempt>()

/**
 * Finds a call's recorded outcome, which every attempt would get again, even if a framework has wrapped it.
 * A cancelled call only stands for an abort.
 */
function findRecorded(error: unknown, outer: unknown[] = []): ActionError | undefined {
  if (!(error instanceof Error) || outer.includes(error)) return undefined
  if (error instanceof ActionError && error.kind !== 'cancelled') return error
  // One success is enough for Promise.any, so all of its errors must be final.
  const found = (error instanceof AggregateError ? error.errors : [error.cause]).map((it) => findRecorded(it, [...outer, error]))
  return found.every(Boolean) ? found[0] : undefined
}

/**
 * One run of a task's function under a lease. Once the attempt is over, it refuses new calls, lets the running actions finish and
 * report, and only then aborts its signal. After that it holds no timer or request.
 */
export class Attempt extends Job {
  readonly #abort = new AbortController()
  readonly signal = this.#abort.signal
  readonly #reason = new DOMException('This attempt of the task is over. A worker continues the task if it has not ended.', 'AbortError')
  readonly #steps = new Set<Promise<unknown>>()
  readonly #lease: string
  readonly #terms: Pick<Report, 'leaseSeconds' | 'leaveAfterSeconds'>
  readonly #timer: ReturnType<typeof setInterval>
  /** Later calls wait for these, because their order tells the gateway that the function has gone on. */
  #withdrawals = Promise.resolve()
  #renewal?: Promise<void>
  #unwound?: Promise<void>
  /** The task as it was when the gateway ended the lease. */
  #left?: TaskState
  #isStopped = false
  /** Whether the gateway is known to have ended the lease. */
  isReported = false

  constructor(client: Client, { name, run, lease }: LeasedTask, processId: string, leaseSeconds: number, leaveAfterSeconds: number) {
    super(client, name, run, lease.path, processId)
    this.model.fetch = (input, init) => this.fetch(input, init)
    this.#lease = lease.id
    this.#terms = { leaseSeconds, leaveAfterSeconds }
    this.#timer = setInterval(() => void this.renew(), leaseSeconds * 1000 / 3)
  }

  /**
   * Runs the work, reports its outcome and returns the task. Rethrows the work's error after reporting it.
   * If the attempt is over first, this does not wait for the work and ignores its outcome.
   */
  async execute(work: () => Promise<unknown>): Promise<TaskState> {
    const aborted = new Promise<undefined>((resolve) => this.signal.addEventListener('abort', () => resolve(undefined)))
    const settled = (this.#unwound ?? outsideAction(() => this.enter(work))).then((output) => ({ output }), (error: unknown) => ({ error }))
    const outcome = await Promise.race([settled.then((it) => this.#unwound ? undefined : it), aborted])
    await this.#unwind()
    if (this.#left) return this.#left
    // This report has no effect if the lease is lost, and its response then has the task's state.
    if (!outcome) return this.#report({ report: 'stopped' }, this.#isStopped ? this.client.briefApi : this.client.waitingApi)
    if ('error' in outcome) return this.#fail(outcome.error)
    return this.#report({ report: 'returned', output: outcome.output }).catch((error: unknown) => {
      if (error instanceof SignalboxError && [400, 413, 422].includes(error.status)) return this.#fail(error)
      throw error
    })
  }

  /** Ends the attempt, so that another worker continues the task. */
  stop(): void {
    this.#isStopped = true
    void this.#unwind()
  }

  /** Reports that the function is running, and ends the attempt if the gateway has ended the lease. Never rejects. */
  renew(): Promise<void> {
    return this.#renewal ??= this.#report({ report: 'running', ...this.#terms }, this.client.waitingApi, this.signal).then((state) => {
      if (state.lease) return
      this.#left = state
      void this.#unwind()
    }, (error: unknown) => {
      // After any other error, the next renewal may still succeed.
      if (error instanceof SignalboxError && [401, 403, 404].includes(error.status)) void this.#unwind()
    }).finally(() => { this.#renewal = undefined })
  }

  /** The end of the attempt also aborts calls, but those stay open for the next attempt. */
  override withdraw(params: object, call: { id: string }): Promise<void> | undefined {
    if (this.#unwound) return undefined
    const withdrawal = this.protect(async () => {
      for (;; await pause()) {
        const { pending, withdrawn } = await super.rpc<{ pending?: boolean; withdrawn?: boolean }>('signalbox/withdraw', params, call.id)
        if (withdrawn) call.id = crypto.randomUUID() // The function's next equal call is a new one.
        if (!pending) return
      }
    }).catch((error: unknown) => {
      // A call that stays open keeps the task from completing.
      if (error !== this.#reason) console.warn(`An aborted call of the run ${this.run} could not be withdrawn.`, error)
    })
    this.#withdrawals = this.#withdrawals.then(() => withdrawal)
    return withdrawal
  }

  override async protect<T>(step: () => Promise<T>): Promise<T> {
    // The body of a running action may make calls of its own, and the unwinding waits for that body.
    if (protecting.getStore() === this && !this.signal.aborted) return step()
    if (this.#unwound) return this.#refuse()
    const running = protecting.run(this, step)
    this.#steps.add(running)
    await Promise.allSettled([running])
    this.#steps.delete(running)
    return this.#unwound ? this.#refuse() : running
  }

  override rpc<T>(method: string, params: object, id?: string): Promise<T> {
    if (method === 'signalbox/report') return super.rpc(method, params, id)
    return this.protect(async () => {
      try {
        await this.#withdrawals
        const result = await super.rpc<T & { _meta?: object }>(method, params, id, '1')
        const { _meta: meta = {} } = result
        if ('io.signalbox/pending' in meta) await this.renew()
        return result
      } catch (error) {
        if (!(error instanceof SignalboxError && ['lease_lost', 'job_ended'].includes(error.code ?? ''))) throw error
        void this.#unwind()
        throw this.#reason
      }
    })
  }

  override async fetch(...[input, init]: Parameters<typeof fetch>): Promise<Response> {
    const isInAction = protecting.getStore() === this
    await this.#withdrawals
    if (this.#unwound && !isInAction) return this.#refuse()
    const own = init?.signal ?? (input instanceof Request ? input.signal : undefined)
    const response = await super.fetch(input, { ...init, signal: own ? AbortSignal.any([own, this.signal]) : this.signal })
    // Each model API has its own form of errors, so a renewal finds out whether the lease is lost.
    if (response.status === 409) await this.renew()
    return this.#unwound && !isInAction ? this.#refuse() : response
  }

  /** Throws only after the abort, so that a framework that has the signal does not take the error for a tool's. */
  async #refuse(): Promise<never> {
    await this.#unwound
    throw this.#reason
  }

  #unwind(): Promise<void> {
    return this.#unwound ??= Promise.allSettled(this.#steps).then(() => {
      clearInterval(this.#timer)
      this.#abort.abort(this.#reason)
    })
  }

  async #fail(error: unknown): Promise<never> {
    const recorded = findRecorded(error)
    const text = recorded && !recorded.message.includes(recorded.detail) ? `${String(recorded)} ${recorded.detail}` : String(recorded ?? error)
    await this.#report({ report: 'failed', error: text.slice(0, 2000), permanent: recorded !== undefined })
      .catch((cause: unknown) => console.warn(`The failure of the run ${this.run} could not be reported, so its lease will expire.`, cause))
    throw error
  }

  async #report(body: Report, api = this.client.waitingApi, signal: AbortSignal | null = null): Promise<TaskState> {
    const state = data(await api.POST('/v1/task-leases/{lease}', { params: { path: { lease: this.#lease } }, body, signal }))
    this.isReported ||= !state.lease
    return state
  }
}
