import { pause } from './client.js'
import { createContext } from './context.js'
import { SignalboxError } from './error.js'
import { currentJob, declareAction, type Job } from './jobs.js'
import { stringify, toJson } from './json.js'

export interface ActionOptions<Parameters extends unknown[]> {
  /** The people who must approve each call, as `role:NAME` or `user:ID`. The gateway's own rules apply too. */
  approvers?: string[]
  /** Further conditions of that approval. `expires` is an ISO 8601 duration. */
  approval?: { title?: string; editable?: string[]; quorum?: number; expires?: string; notify?: string[]; reasonRequired?: boolean }
  description?: string
  /** The JSON Schema that an approver's edit must match. By default, an edit must keep the names and types of the arguments. */
  parameters?: Record<string, unknown>
  /** JSON pointers to the arguments that name the object of the effect. A second call for that object asks a person, in any job. */
  identity?: string[]
  /** A JSON pointer to the argument that policies add up, and its unit. */
  amount?: string
  unit?: string
  /** Whether an interrupted call may run again under the same `idempotencyKey()` without asking a person. */
  idempotent?: boolean
  /** Returns further arguments that approvers and policies see, and cannot change. */
  show?: (...parameters: Parameters) => Record<string, unknown>
  /** Returns the name of a step, which takes effect once in the job. */
  key?: (...parameters: Parameters) => string
  /** The errors which prove that the function had no effect. Any other error is an unknown outcome. */
  cleanFailures?: (abstract new (...parameters: never[]) => unknown)[]
  /** How many seconds the process may be silent before the outcome is unknown. The default is 30. */
  lease?: number
}

/** An action has no result. The message is fit for a model, while `detail` may have an approver's name and comment. */
export class ActionError extends SignalboxError {
  readonly detail: string

  /** `cancelled` means that an earlier attempt of the task aborted the call and went on. `withheld` means that the function took effect, and that a guardrail keeps its result back. */
  constructor(readonly kind: 'rejected' | 'denied' | 'cancelled' | 'failed' | 'unknown' | 'withheld', { message, detail, code }: { message: string; detail: string; code?: string }) {
    super(200, { message, code })
    this.detail = detail
  }
}

/** A person or a rule has refused the call, so the function did not run. */
export class ActionRejectedError extends ActionError {}

interface Execution {
  arguments: Record<string, unknown>
  idempotencyKey: string
  lease: unknown
  leaseSeconds: number
}

interface Answer {
  'io.signalbox/pending'?: { kind?: string; id?: string }
  'io.signalbox/execute'?: Execution
  'io.signalbox/result'?: unknown
  'io.signalbox/withheld'?: boolean
  'io.signalbox/failure'?: { kind: ActionError['kind']; message: string; detail: string; code: string }
}

const UNRECORDED = 'The function returned, so a retry would run it again. Only its result could not be recorded. '

type Report = { lease: unknown } & ({ result: unknown } | { error: string } | { unknown: string })

const running = createContext<{ key: string; calls: number } | undefined>()

/** Runs work whose calls do not belong to the running action. */
export const outsideAction = <T>(work: () => T): T => running.run(undefined, work)

/** Returns the key of the running action. It is the same for every attempt of a call, so pass it to the service that you call. */
export function idempotencyKey(): string {
  const key = running.getStore()?.key
  if (key === undefined) throw new Error('idempotencyKey() works only inside a protected function.')
  return key
}

/**
 * Returns a function whose calls are decided and recorded by the current job. A finished call returns its recorded result after a
 * restart, and an interrupted one waits for a person. The first parameter and the result are JSON. Further parameters are passed
 * on and not recorded. If one of them has an `abortSignal`, an abort ends the wait, and the function does not start.
 * In a task, the abort also withdraws the call's approval.
 */
export function action<Input extends object, Rest extends unknown[], Output>(
  name: string,
  run: (input: Input, ...rest: Rest) => Output | Promise<Output>,
  options: ActionOptions<[Input, ...Rest]> = {},
): (input: Input, ...rest: Rest) => Promise<Output> {
  // An unknown option goes to the gateway, which refuses it.
  const { approvers, approval, identity, amount, unit, show, key: step, lease: leaseSeconds, cleanFailures = [], ...others } = options
  declareAction(name)
  return async (input, ...rest) => {
    const job = currentJob()
    const signal = rest.map((it) => (it as { abortSignal?: unknown } | undefined)?.abortSignal).find((it) => it instanceof AbortSignal)
    signal?.throwIfAborted()
    await job.declare()
    if (typeof input !== 'object' || input === null || Array.isArray(input)) throw new TypeError(`The first argument of the protected function ${name} must be an object.`)
    if (!show && rest.some((it, index) => index + 1 < run.length && ['string', 'number', 'bigint', 'boolean'].includes(typeof it))) {
      throw new TypeError(`Only the first argument of the protected function ${name} is recorded and approved. Move the other values into it, or set show.`)
    }
    const shown = JSON.parse(stringify(show?.(input, ...rest) ?? {})) as object
    const hidden = Object.keys(shown).find((it) => Object.hasOwn(input, it))
    if (hidden) throw new TypeError(`The read-only argument ${hidden} of the protected function ${name} would hide one of its own.`)
    const description = {
      ...others,
      leaseSeconds,
      readOnly: Object.keys(shown),
      ...((approvers ?? approval) && { approval: { approvers, ...approval } }),
      ...((identity ?? amount ?? unit) && { action: { identity, amount, unit } }),
    }
    const sent = JSON.parse(stringify({ ...input, ...shown })) as Record<string, unknown>
    // A restart skips the calls inside a finished action, so later equal calls must not get their results.
    const outer = running.getStore()
    const stepKey = step?.(input, ...rest) ?? (outer ? `${outer.key}/${outer.calls++}` : null)
    const params = { name, arguments: sent, _meta: { 'io.signalbox/key': stepKey, 'io.signalbox/stableId': true, 'io.signalbox/action': description } }

    let hasRun = false
    const execute = async ({ lease, arguments: final, idempotencyKey: key }: Execution): Promise<Report> => {
      // An attempt may change its own context.
      if (!hasRun && stringify(show?.(input, ...rest) ?? {}) !== JSON.stringify(shown)) {
        return { lease, error: 'The function did not run, because its read-only arguments have changed since the call was requested.' }
      }
      hasRun = true
      // An unchanged argument keeps its class, such as Date.
      const own = new Map<string, unknown>(Object.entries(input))
      const entries = Object.entries(final).filter(([it]) => !Object.hasOwn(shown, it))
        .map(([it, value]) => [it, JSON.stringify(value) === stringify(own.get(it)) ? own.get(it) : value])
      let hasReturned = false
      try {
        const result = await running.run({ key, calls: 0 }, () => run(Object.fromEntries(entries) as Input, ...rest))
        hasReturned = true
        return { lease, result: toJson(result, `The result of the protected function ${name}`) }
      } catch (error) {
        if (!hasReturned && cleanFailures.some((it) => error instanceof it)) return { lease, error: error instanceof Error ? error.message : String(error) }
        console.warn(`The outcome of the protected function ${name} in the run ${job.run} is unknown.`, error)
        return { lease, unknown: `${hasReturned ? UNRECORDED : ''}${String(error)}` }
      }
    }
    return resultOf(await complete(job, params, execute, signal)) as Output
  }
}

/** The last report of each unfinished call. A call that is resumed after an outage sends it again, and does not run twice. */
const reports = new WeakMap<object, Report>()

/** The request or withdrawal that an aborted caller has left open. A call that is resumed waits for it. */
const leftOpen = new WeakMap<object, Promise<void>>()

/** Requests the call. An abort ends the wait at once. It withdraws a task's call, or else gives back a lease that the open request may bring. */
async function request(job: Job, params: object, call: { id: string }, signal?: AbortSignal): Promise<Answer> {
  await leftOpen.get(call)
  signal?.throwIfAborted()
  const answer = job.rpc<{ _meta?: Answer }>('tools/call', params, call.id).then(({ _meta: meta = {} }) => meta)
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      leftOpen.set(call, job.withdraw(params, call) ?? answer.then(async ({ 'io.signalbox/execute': execution }) => {
        if (execution) await send(job, call.id, { lease: execution.lease, error: 'The function did not run, because its caller aborted the call.' })
      }).catch(() => undefined)) // The lease then expires, and a person is asked.
      reject(signal?.reason)
    }
    signal?.addEventListener('abort', abort)
    answer.finally(() => signal?.removeEventListener('abort', abort)).then(resolve, reject)
  })
}

function complete(job: Job, params: { name: string }, execute: (execution: Execution) => Promise<Report>, signal?: AbortSignal): Promise<Answer> {
  return job.identified(params, async (call) => {
    let announced: string | undefined
    let hasReported = false
    const sendReport = async (): Promise<void> => {
      const report = reports.get(call)
      if (!report) return
      await send(job, call.id, report)
      reports.delete(call)
      hasReported = true
    }
    const step = async (): Promise<Answer | undefined> => {
      await sendReport()
      // A function that has run gives its caller the result even after an abort.
      const answer = await request(job, params, call, hasReported ? undefined : signal)
      hasReported = false
      const advice = adviceFor(job, answer)
      if (advice && advice !== announced) console.warn(`${params.name} ${announced = advice}`)
      const execution = answer['io.signalbox/execute']
      if (!execution) return answer['io.signalbox/pending'] ? undefined : answer
      reports.set(call, await whileLeased(job, call.id, execution, execute))
      await sendReport()
      return undefined
    }
    for (;;) {
      const answer = await job.protect(step)
      if (answer) return answer
    }
  })
}

function adviceFor(job: Job, { 'io.signalbox/pending': pending }: Answer): string | undefined {
  if (pending?.kind === 'approval') return `waits for approval: signalbox approvals approve ${pending.id}`
  if (pending?.kind !== 'outcome') return undefined
  return [
    `may have taken effect, so it waits for a person: signalbox runs why ${job.run}`,
    `If it did, put its result in place of JSON: signalbox runs resolve ${job.run} succeeded --result JSON --call ${pending.id} --reason "I checked it."`,
    'The result cannot be added later, so omit it only if the function returns nothing.',
    `If it did not: signalbox runs resolve ${job.run} retry --call ${pending.id} --reason "I checked it."`,
  ].join('\n')
}

async function whileLeased(job: Job, id: string, execution: Execution, execute: (execution: Execution) => Promise<Report>): Promise<Report> {
  // A failed renewal needs no handling, because a late report still settles the call.
  const renew = (): void => void job.rpc('signalbox/report', { lease: execution.lease }, id).catch(() => undefined)
  const timer = setInterval(renew, execution.leaseSeconds * 1000 / 3)
  try {
    return await execute(execution)
  } finally {
    clearInterval(timer)
  }
}

async function send(job: Job, id: string, report: Report): Promise<void> {
  try {
    while ((await job.rpc<{ pending: boolean }>('signalbox/report', report, id)).pending) await pause()
  } catch (error) {
    if (!(error instanceof SignalboxError)) throw error
    if ([400, 413].includes(error.status) && 'result' in report) return send(job, id, { lease: report.lease, unknown: `${UNRECORDED}The result was refused: ${error.message}` })
    if (error.code !== 'wait_ended') throw error
  }
}

function resultOf(answer: Answer): unknown {
  const failure = answer['io.signalbox/failure']
  if (failure) throw new (['rejected', 'denied'].includes(failure.kind) ? ActionRejectedError : ActionError)(failure.kind, failure)
  const result = answer['io.signalbox/result']
  if (answer['io.signalbox/withheld']) throw new ActionError('withheld', { message: 'The call was made, but its result cannot be shown.', detail: JSON.stringify(result) })
  return result
}
