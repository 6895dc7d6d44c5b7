import type { Schemas } from '../api/gateway'
import { parseConsentWait } from '../connections/consent'
import { describeStop, hasFaultedAtLimit, stopOf } from '../crews/stop'
import { formatRequester, name, votes } from '../pages/decision'
import { plainWords } from '../ui/plainWords'
import { BUILT_IN_NAMESPACE, isGenerated, isJob, isTask } from '../ui/runs'
import { moment, span } from '../ui/time'
import { heading, formatApprovers, joinWords } from '../workflow/names'
import type { Fault, HistoryEvent } from './history'
import { mayRepeat } from './notices'

export type Run = Schemas['Run']
type Approval = Schemas['Approval']

/** Returns the JSON pointer of a step. */
export const pointer = ({ path }: { path: readonly (string | number)[] }) => path.map((part) => `/${String(part).replaceAll('~', '~0').replaceAll('/', '~1')}`).join('')

export const stepHeading = (pointer: string) => heading(pointer.split('/').at(-1)?.replaceAll('~1', '/').replaceAll('~0', '~') ?? '')

/** A job would repeat its calls, and a compensated run has undone its steps, so the gateway retries neither. A task and a failed compensation can be continued. */
export const canRetry = (run: Run): boolean => run.status === 'faulted' && !isUndone(run) && (!isJob(run) || isTask(run))
export const isUndone = ({ compensation }: Run): boolean => !!compensation?.cause && compensation.failed.length === 0

/** Describes the status of a run as a page title and an explanatory sentence. */
export function describeStatus(run: Run, approval: Approval | undefined, now: number, hasWarnings = false): { title: string; lead: string } {
  const took = run.endedAt ? span(Date.parse(run.endedAt) - Date.parse(run.startedAt)) : ''
  const hold = run.waitingFor.find(({ kind }) => kind === 'outcome') ?? run.waitingFor.find(({ kind }) => kind === 'approval') ?? run.waitingFor[0]
  switch (run.status) {
    case 'completed': {
      const stop = stopOf(run)
      return stop ? { title: `${subject(run)} was stopped before it had finished`, lead: describeStop(stop) } : { title: `${subject(run)} completed`, lead: `The run took ${took} and ended ${at(run.endedAt!)}.` }
    }
    case 'cancelled': return { title: `${subject(run)} was cancelled`, lead: `The run was cancelled after ${took}, ${at(run.endedAt!)}.${run.error?.detail ? ` ${run.error.detail}` : ''}${describeCompensation(run)}` }
    // The rest of a stopped crew's error is advice for the command line, which the diagnosis has too.
    case 'faulted': return { title: failureTitle(run), lead: `${hasFaultedAtLimit(run) ? run.error?.detail?.split(/(?<=\.) /)[0] : formatError(run.error)}${describeCompensation(run)}` }
    case 'suspended': return { title: 'Paused', lead: hold?.kind === 'freeze' ? hold.what : 'The run is paused until a user resumes it.' }
    case 'pending': return { title: 'Starting', lead: '' }
    case 'running': case 'waiting': break
  }
  if (!hold) return { title: isJob(run) ? `${subject(run)} is open` : isGenerated(run) ? `${subject(run)} is running` : run.currentTasks.length ? `Running “${joinWords(run.currentTasks.filter((task) => !run.currentTasks.some((other) => other.startsWith(`${task}/`))).map(stepHeading))}”` : 'Running', lead: `Started ${span(now - Date.parse(run.startedAt))} ago. ${hasWarnings ? 'Check the warning below.' : 'No action is needed.'}` }
  const until = hold.until ? ` until ${moment(hold.until)}` : ''
  switch (hold.kind) {
    case 'approval': {
      if (!approval) return { title: 'Waiting for approval', lead: `${hold.what}${until && `, open${until}`}.` }
      const yes = votes(approval).filter(({ decision }) => decision === 'approve').map(({ by }) => name(by))
      return { title: `Waiting for ${yes.length ? 'one more approval from ' : ''}${formatApprovers(approval.approvers)}`, lead: `Request: “${approval.title}”${/[.?!]$/.test(approval.title) ? '' : '.'}${yes.length ? ` ${joinWords(yes)} approved.` : ''} ${until ? `Open${until}.` : 'The request does not expire.'}` }
    }
    case 'outcome': return { title: `The outcome of ${isGenerated(run) ? 'a call' : `“${stepHeading(hold.task)}”`} is unknown`, lead: `The call to ${hold.what} may have taken effect. It is not retried until you resolve it.` }
    case 'timer': return { title: hold.until ? `Waiting until ${moment(hold.until)}` : 'Waiting', lead: `At step “${stepHeading(hold.task)}”. The run continues automatically.` }
    case 'event': return { title: `Waiting for ${hold.what}`, lead: `At step “${stepHeading(hold.task)}”${until && `,${until}`}. The run continues when the event arrives.` }
    case 'queue': return { title: 'Waiting for its turn', lead: 'Another run has the same key. This run begins when the runs ahead of it have ended.' }
    case 'run': return { title: 'Waiting for another run', lead: formatMessage(hold.what) }
    case 'quota': return { title: 'Waiting for budget', lead: `${formatMessage(hold.what)}${until && ` The run continues at ${moment(hold.until!)}.`}` }
    case 'connection': {
      const { server, principal } = parseConsentWait(hold.id)!
      return { title: `Waiting for ${name(principal)} to connect ${server}`, lead: `Step “${stepHeading(hold.task)}” continues as soon as the account is connected. It waits${until}.` }
    }
    case 'confirmation': return { title: 'Waiting for the end user’s confirmation', lead: `Only the sender of the message can answer. The call waits${until}.` }
    case 'client': return { title: 'Waiting for a tool in the end user’s page', lead: `The page has not reported the result yet. The call waits${until}.` }
    case 'caller': return { title: 'Waiting for the agent’s process', lead: 'The call is permitted. The agent executes it when it asks for it again.' }
    case 'freeze': return { title: 'Frozen', lead: formatMessage(hold.what) }
  }
}

const STAGES = { ready: 'The task is ready for a worker', leased: 'A worker runs the task', waiting: 'The task waits without a worker', delayed: 'The task waits for its next attempt' }

/** Describes where an open task stands with its workers, and its latest failure. */
export function describeLease({ stage, until, failures, error }: NonNullable<Run['lease']>): string {
  const next = stage === 'delayed' && until ? `, ${at(until)}` : ''
  const failed = failures > 1 ? `${failures} attempts in a row have failed. The latest error was` : 'An attempt has failed with this error'
  return `${STAGES[stage]}${next}.${error ? ` ${failed}: ${error}` : ''}`
}

const ANSWERS: Record<string, string> = { confirmed: 'confirmed the call', declined: 'declined the call', result: 'returned the result of a client tool', error: 'reported that a client tool failed' }

const STANDALONE: Record<string, string> = { 'ask-model': 'The model call', 'ask-agent': 'The agent’s turn', 'call-tool': 'The tool call' }

/** Names a run for the start of its title. */
function subject({ workflow, labels, subject: { kind, name } = { kind: 'workflow' } }: Run): string {
  if (name && kind === 'agent') return `The turn of “${heading(name)}”`
  if (name && kind === 'crew') return `“${heading(name)}”`
  if (name && (kind === 'tool' || kind === 'model')) return `The call of ${name}`
  if (workflow.namespace !== BUILT_IN_NAMESPACE) return `“${heading(workflow.name)}”`
  return STANDALONE[workflow.name] ?? (labels['signalbox.task'] ? 'The task' : labels.job ? `The job “${labels.job}”` : heading(workflow.name))
}

function failureTitle(run: Run): string {
  if (hasFaultedAtLimit(run) && run.workflow.namespace === 'crews') return `${subject(run)} was stopped before it had finished`
  if (isGenerated(run)) return `${subject(run)} failed${run.subject?.task ? ` at “${heading(run.subject.task)}”` : ''}`
  return run.error ? `Failed at “${stepHeading(run.error.instance)}”` : 'Failed'
}

const at = (time: string) => { const said = moment(time); return /^\d/.test(said) && said.includes(':') ? `at ${said}` : /^\d/.test(said) ? `on ${said}` : said }
/** Formats a message of the gateway as a sentence for people. */
export const formatMessage = (text: string) => sentence(plainWords(text))
/** Completes a text to a sentence. A leading name such as `shop.refund` keeps its case. */
export const sentence = (text: string) => (text === '' ? '' : `${/^[\w-]+[./_]\w/.test(text) ? text.charAt(0) : text.charAt(0).toUpperCase()}${text.slice(1)}${/[.!?”]$/.test(text) ? '' : '.'}`)
/** Formats an error. Earlier versions stored a budget refusal with the title of a communication error. */
export const formatError = (error: Fault | undefined) => (error ? formatMessage([error.code === 'budget_exceeded' ? 'Refused by a budget' : error.title, error.detail].filter(Boolean).join(': ')) : '')
function describeCompensation({ compensation: it }: Run): string {
  if (!it) return ''
  if (it.failed.length > 0) return ` ${joinWords(it.failed.map(({ task }) => `“${stepHeading(task.replace(/\/metadata\/signalbox\/compensate$/, ''))}”`))} could not be undone.`
  return it.open > 0 ? ` Compensation is in progress: ${it.completed} completed, ${it.open} remaining.` : ` Compensation is complete (steps undone: ${it.completed}).`
}

/** Describes a history event in one line. Returns null for events that are not shown. */
export function describeEvent({ type, task, data }: HistoryEvent): { who: string; what: string } | null {
  const text = (key: string) => (data[key] === undefined || data[key] === null ? '' : String(data[key]))
  const who = (by: string) => (by.startsWith('user:') || by.startsWith('service:') ? name(by) : by.startsWith('agent:') ? name(by) : by === '' ? 'Signalbox' : formatRequester(by))
  const say = (what: string, by = 'Signalbox') => ({ who: by, what })
  const error = data.error as Fault | undefined
  const outcome = data.outcome as { outcome?: string; detail?: string; status?: number } | undefined
  if (data.local && type.startsWith('tool.')) return describeLocalCall(type, data)
  switch (type) {
    case 'workflow.started': return say('started the run', who(text('startedBy')))
    case 'workflow.suspended': return say(`paused the run${because(text('reason'))}`, who(text('by')))
    case 'workflow.resumed': return say('resumed the run', who(text('by')))
    case 'workflow.cancelled': return say(`cancelled the run${because(text('reason'))}`, who(text('by')))
    case 'workflow.retried': return say('retried the run from the failed step', who(text('by')))
    case 'workflow.faulted': return say(`ended the run with an error. ${formatError(error)}`)
    case 'workflow.completed': return say('completed the run')
    case 'workflow.forked': return say(`forked this run from ${text('run')}`, who(text('by')))
    case 'workflow.migrated': return say('migrated the run to another version', who(text('by')))
    case 'workflow.frozen': return say(`froze the run${because(text('reason'))}`, who(text('by')))
    case 'workflow.thawed': return say('unfroze the run')
    case 'workflow.queued': return say('queued the run for its key')
    case 'workflow.placed': return say(`placed the run behind ${text('behind')}`)
    case 'workflow.admitted': return say('gave the run its key')
    case 'workflow.restored': return say('found that the run was restored from a backup')
    case 'doubt.ended': return say(`found that “${stepHeading(task)}” was not done before the restore`)
    case 'workflow.released': return say('released the restored run')
    case 'task.started': return say(`started “${stepHeading(task)}”`)
    case 'task.completed': return say(`completed “${stepHeading(task)}”`)
    case 'task.skipped': return say(`skipped “${stepHeading(task)}”`)
    case 'task.faulted': return say(`marked “${stepHeading(task)}” as failed. ${formatError(error)}`)
    case 'task.cancelled': return say(`cancelled “${stepHeading(task)}”${because(text('reason'))}`)
    case 'error.caught': return say(`caught an error. ${formatError(error)}`)
    case 'retry.scheduled': return say(`scheduled a retry for ${new Date(text('at')).toLocaleTimeString('en-GB')}. ${formatError(error)}`)
    case 'wait.started': return say(`started waiting until ${moment(text('until'))}`)
    case 'event.awaited': return say('started waiting for an event')
    case 'event.received': return say(`received ${String((data.event as { type?: string })?.type ?? 'an event')}`)
    case 'event.emitted': return say(`emitted ${String((data.event as { type?: string })?.type ?? 'an event')}`)
    case 'tool.requested': return say(`requested a call to ${text('tool')}`, agent(data))
    case 'tool.refused': return say(`was not allowed to call ${text('tool')}. ${sentence(text('why'))}`, agent(data))
    case 'tool.held': return say(parseConsentWait(text('rule')) ? 'put the call on hold until its account is connected' : `put the call on hold. ${sentence(text('why'))}`)
    case 'tool.judged': return data.facts ? say(`${text('verdict')} the call to ${text('tool')} with these facts: ${listFacts(data.facts as Record<string, object>)}`) : null
    case 'tool.leased': return data.by ? say('executes the call in its own process', who(text('by'))) : say('holds the lease of the call', 'The agent')
    case 'tool.answered': return say(ANSWERS[text('answer')] ?? 'answered the call', data.endUser ? `The end user ${text('endUser')}` : who(text('by')))
    case 'tool.called': return say(`called ${text('target')}${Number(data.attempt) > 1 ? `, attempt ${text('attempt')}` : ''}`)
    case 'message.sent': return say(`sent a message to the agent ${text('target')}`)
    case 'run.requested': return say(`started the workflow ${text('target')}`)
    case 'tool.unknown': return outcome ? null : say(`could not determine the outcome. ${sentence(text('why'))}`)
    case 'tool.probed': return say('checked whether the call took effect')
    case 'tool.resolved': return say(`resolved the outcome as ${text('outcome')}${because(text('reason'))}`, who(text('by')))
    case 'job.opened': return say('opened the job')
    case 'job.asked': case 'job.delivered': return null
    case 'job.recalled': return say(`replayed the call to ${text('target')} from the journal`)
    case 'job.noticed': return say(mayRepeat(data) ? `allowed another equal call to ${text('target')}, so the work may have been done twice` : `did not call ${text('target')} again and returned the result of an equal, earlier call`)
    case 'job.ready': return say(`offered the task ${text('entryPoint')} to its workers`)
    case 'job.leased': return say('holds the lease of the task', who(text('by')))
    case 'job.released': return say('left the task until it can go on', 'The worker')
    case 'job.failed': return say(`failed. ${sentence(text('error'))}`, 'The attempt')
    case 'job.ended': return say('ended the job')
    case 'model.called': return say(`called the model ${text('target')}${Number(data.attempt) > 1 ? `, attempt ${text('attempt')}` : ''}`)
    case 'model.returned': case 'tool.returned': return say('received the result')
    case 'model.failed': case 'tool.failed': return say(`received an error. ${sentence([outcome?.status, outcome?.detail].filter(Boolean).join(' '))}`)
    case 'approval.requested': return say(`requested approval from ${formatApprovers((data.approvers as string[] | undefined) ?? [])}: “${text('title')}”`, who(text('requestedBy')))
    case 'approval.escalated': return say(`escalated the request to ${formatApprovers((data.to as string[] | undefined) ?? [])}`)
    case 'approval.claimed': return say('claimed the request', who(text('by')))
    case 'approval.delegated': return say(`delegated the request to ${name(text('to'))}${because(text('reason'))}`, who(text('by')))
    case 'approval.granted': return say(`applied a standing grant from ${name(text('grantedBy'))}`)
    case 'approval.expired': return say('marked the request as expired')
    case 'approval.decided': {
      const vote = data.vote as { by: string; decision: string; reason?: string; via?: string }
      return say(`${vote.decision === 'approve' ? 'approved' : 'rejected'}${data.arguments ? ' with edited values' : ''}${vote.via ? ` via ${vote.via.split(':')[0]}` : ''}${vote.reason ? `: “${vote.reason}”` : ''}`, name(vote.by))
    }
    default: return null
  }
}

const listFacts = (byPolicy: Record<string, object>): string =>
  Object.values(byPolicy).flatMap((values) => Object.entries(values)).map(([path, value]) => `${path} is ${JSON.stringify(value)}`).join(', ')

/** Describes an event about a tool call that the client executes itself. */
function describeLocalCall(type: string, data: Record<string, unknown>): { who: string; what: string } | null {
  const call = `the local call to ${String(data.tool || 'a tool')}`
  const rule = /^(policy|freeze|taint)/.test(String(data.rule)) ? ` (${String(data.rule)})` : ''
  const notes = ((data.notes ?? []) as string[]).map((note) => `. Recorded only: ${note}`).join('')
  if (type === 'tool.reported') return { who: 'The client', what: `reported ${data.isError ? 'an error' : 'the result'} of ${call}` }
  if (type === 'tool.refused') return { who: 'Signalbox', what: `denied ${call}${rule}. ${sentence(String(data.why))}` }
  if (type === 'tool.requested') return { who: 'Signalbox', what: `held ${call}${rule}` }
  return { who: 'Signalbox', what: data.verdict === 'allowed' ? `allowed ${call}${rule}${notes}` : `checked ${call}${notes}` }
}

const because = (reason: string) => (reason ? `: “${reason}”` : '')
/** A session is written as `TENANT|AGENT|NAME`. The calls of a job have none. */
const agent = (data: Record<string, unknown>) => String(data.session ?? '').split('|')[1] || 'The client'
