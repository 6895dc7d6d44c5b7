import type { Schemas } from '../api/gateway'
import { asker, name, votes } from '../pages/decision'
import { moment, span } from '../ui/time'
import { heading, person, several } from '../workflow/names'
import type { Fault, Happening } from './history'

export type Run = Schemas['Run']
type Approval = Schemas['Approval']

/** Where a step is, as the gateway says it. */
export const pointer = ({ path }: { path: readonly (string | number)[] }) => path.map((part) => `/${String(part).replaceAll('~', '~0').replaceAll('/', '~1')}`).join('')

export const last = (pointer: string) => heading(pointer.split('/').at(-1)?.replaceAll('~1', '/').replaceAll('~0', '~') ?? '')

/** How it stands with a run, in one sentence, and what one would ask next. */
export function standing(run: Run, approval: Approval | undefined, now: number): { title: string; lead: string } {
  const took = run.endedAt ? span(Date.parse(run.endedAt) - Date.parse(run.startedAt)) : ''
  const hold = run.waitingFor.find(({ kind }) => kind === 'outcome') ?? run.waitingFor.find(({ kind }) => kind === 'approval') ?? run.waitingFor[0]
  switch (run.status) {
    case 'completed': return { title: 'All is done', lead: `It took ${took}, and ended ${at(run.endedAt!)}.` }
    case 'cancelled': return { title: 'Cancelled', lead: `After ${took}, ${at(run.endedAt!)}.${undone(run)}` }
    case 'faulted': return { title: run.error ? `Failed at “${last(run.error.instance)}”` : 'Failed', lead: `${fault(run.error)}${undone(run)}` }
    case 'suspended': return { title: 'Paused', lead: hold?.kind === 'freeze' ? hold.what : 'Nothing happens until somebody lets it go on.' }
    case 'pending': return { title: 'About to start', lead: '' }
    case 'running': case 'waiting': break
  }
  if (!hold) return { title: run.currentTasks.length ? `At “${several(run.currentTasks.filter((task) => !run.currentTasks.some((other) => other.startsWith(`${task}/`))).map(last))}”` : 'Under way', lead: `For ${span(now - Date.parse(run.startedAt))}. Nothing needs anybody.` }
  const until = hold.until ? ` until ${moment(hold.until)}` : ''
  switch (hold.kind) {
    case 'approval': {
      if (!approval) return { title: 'Waits for a decision', lead: `${hold.what}${until && `, open${until}`}.` }
      const yes = votes(approval).filter(({ decision }) => decision === 'approve').map(({ by }) => name(by))
      return { title: `Waits for ${yes.length ? 'one more: ' : ''}${several(approval.approvers.map(person), 'or')}`, lead: `It asks: “${approval.title}”${/[.?!]$/.test(approval.title) ? '' : '.'}${yes.length ? ` ${several(yes)} approved.` : ''} ${until ? `They can decide${until}.` : 'The question stays open until somebody decides.'}` }
    }
    case 'outcome': return { title: `Nobody knows what became of “${last(hold.task)}”`, lead: `The answer of ${hold.what} was lost. Nothing is sent again until somebody has looked.` }
    case 'timer': return { title: hold.until ? `Waits until ${moment(hold.until)}` : 'Waits', lead: `At “${last(hold.task)}”. It goes on by itself.` }
    case 'event': return { title: `Waits for ${hold.what}`, lead: `At “${last(hold.task)}”${until && `,${until}`}. It goes on when that arrives.` }
    case 'run': return { title: 'Waits for another run', lead: sentence(hold.what) }
    case 'quota': return { title: 'Waits for its budget', lead: `${sentence(hold.what)}${until && ` It goes on at ${moment(hold.until!)}.`}` }
    case 'freeze': return { title: 'Frozen', lead: sentence(hold.what) }
  }
}

const at = (time: string) => { const said = moment(time); return /^\d/.test(said) && said.includes(':') ? `at ${said}` : /^\d/.test(said) ? `on ${said}` : said }
/** What the gateway says, with its moments and people as one says them. */
export const spoken = (text: string) => sentence(text.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, (time) => moment(time)).replace(/\b(role|user):[\w.@-]*\w/g, person))
export const sentence = (text: string) => (text === '' ? '' : `${text.charAt(0).toUpperCase()}${text.slice(1)}${/[.!?”]$/.test(text) ? '' : '.'}`)
export const fault = (error: Fault | undefined) => (error ? sentence([error.title, error.detail].filter(Boolean).join(': ')) : '')
function undone({ compensation: it }: Run): string {
  if (!it) return ''
  if (it.failed.length > 0) return ` ${several(it.failed.map(({ task }) => `“${last(task)}”`))} could not be undone.`
  return it.open > 0 ? ` It is undoing what it did: ${it.completed} done, ${it.open} to go.` : ` What it did was undone (${it.completed}).`
}

/** A line of the story, or null where it would tell a person nothing. */
export function line({ type, task, data }: Happening): { who: string; what: string } | null {
  const text = (key: string) => (data[key] === undefined || data[key] === null ? '' : String(data[key]))
  const who = (by: string) => (by.startsWith('user:') || by.startsWith('service:') ? name(by) : by.startsWith('agent:') ? name(by) : by === '' ? 'Signalbox' : asker(by))
  const say = (what: string, by = 'Signalbox') => ({ who: by, what })
  const error = data.error as Fault | undefined
  const outcome = data.outcome as { outcome?: string; detail?: string; status?: number } | undefined
  switch (type) {
    case 'workflow.started': return say('started the run', who(text('startedBy')))
    case 'workflow.suspended': return say(`paused the run${because(text('reason'))}`, who(text('by')))
    case 'workflow.resumed': return say('let the run go on', who(text('by')))
    case 'workflow.cancelled': return say(`cancelled the run${because(text('reason'))}`, who(text('by')))
    case 'workflow.retried': return say('tried again from where it had failed', who(text('by')))
    case 'workflow.faulted': return say(`ended the run, because it failed. ${fault(error)}`)
    case 'workflow.completed': return say('ended the run')
    case 'workflow.forked': return say(`began this run from ${text('run')}`, who(text('by')))
    case 'workflow.migrated': return say('moved the run to another version', who(text('by')))
    case 'workflow.frozen': return say(`froze the run${because(text('reason'))}`, who(text('by')))
    case 'workflow.thawed': return say('thawed the run')
    case 'task.started': return say(`began “${last(task)}”`)
    case 'task.completed': return say(`finished “${last(task)}”`)
    case 'task.skipped': return say(`passed “${last(task)}” by`)
    case 'task.faulted': return say(`saw “${last(task)}” fail. ${fault(error)}`)
    case 'task.cancelled': return say(`stopped “${last(task)}”${because(text('reason'))}`)
    case 'error.caught': return say(`caught a failure. ${fault(error)}`)
    case 'retry.scheduled': return say(`tries again at ${new Date(text('at')).toLocaleTimeString('en-GB')}. ${fault(error)}`)
    case 'wait.started': return say(`waits until ${moment(text('until'))}`)
    case 'event.awaited': return say('listens for an event')
    case 'event.received': return say(`${String((data.event as { type?: string })?.type ?? 'an event')} arrived`)
    case 'event.emitted': return say(`announced ${String((data.event as { type?: string })?.type ?? 'an event')}`)
    case 'tool.requested': return say(`wants to use ${text('tool')}`, agent(data))
    case 'tool.refused': return say(`was not allowed to use ${text('tool')}. ${sentence(text('why'))}`, agent(data))
    case 'tool.held': return say(`holds the call back. ${sentence(text('why'))}`)
    case 'tool.called': return say(`used ${text('target')}${Number(data.attempt) > 1 ? `, attempt ${text('attempt')}` : ''}`)
    case 'message.sent': return say(`asked the agent ${text('target')}`)
    case 'run.requested': return say(`started the workflow ${text('target')}`)
    case 'tool.unknown': return outcome ? null : say(`does not know whether it happened. ${sentence(text('why'))}`)
    case 'tool.probed': return say('looks whether it happened')
    case 'tool.resolved': return say(`settled it: ${text('outcome')}${because(text('reason'))}`, who(text('by')))
    case 'job.opened': return say('opened the job')
    case 'job.asked': return null
    case 'job.recalled': return say(`was asked for ${text('target')} again, and sent nothing`)
    case 'job.ended': return say('ended the job')
    case 'model.called': return say(`asked the model ${text('target')}${Number(data.attempt) > 1 ? `, attempt ${text('attempt')}` : ''}`)
    case 'model.returned': case 'tool.returned': return say('got the answer')
    case 'model.failed': case 'tool.failed': return say(`got a no. ${sentence([outcome?.status, outcome?.detail].filter(Boolean).join(' '))}`)
    case 'approval.requested': return say(`asked ${several(((data.approvers as string[] | undefined) ?? []).map(person), 'or')}: “${text('title')}”`, who(text('requestedBy')))
    case 'approval.escalated': return say(`asked ${several(((data.to as string[] | undefined) ?? []).map(person), 'or')} as well`)
    case 'approval.claimed': return say('took the question on', who(text('by')))
    case 'approval.delegated': return say(`handed the question to ${name(text('to'))}${because(text('reason'))}`, who(text('by')))
    case 'approval.granted': return say(`did not ask: ${name(text('grantedBy'))} allowed it in advance`)
    case 'approval.expired': return say('waited for a decision in vain')
    case 'approval.decided': {
      const vote = data.vote as { by: string; decision: string; reason?: string; via?: string }
      return say(`${vote.decision === 'approve' ? 'approved' : 'rejected'}${vote.via ? `, through ${vote.via.split(':')[0]}` : ''}${vote.reason ? `: “${vote.reason}”` : ''}`, name(vote.by))
    }
    default: return null
  }
}

const because = (reason: string) => (reason ? `: “${reason}”` : '')
const agent = (data: Record<string, unknown>) => String((data.session as { agent?: string } | undefined)?.agent ?? 'An agent')
