import type { Schemas } from '../api/gateway'
import type { Definition } from '../ui/runs'
import { heading, person, several } from '../workflow/names'
import { brief } from '../workflow/sample'

export type Approval = Schemas['Approval']
export type Arguments = Record<string, unknown>

/** Who asks, as a sentence begins: `agent:reviewer` is "The agent reviewer". */
export function asker(by: string): string {
  const [kind, ...name] = by.split(':')
  if (kind === 'run') return 'The run'
  if (kind === 'event') return `An event from ${name.join(':')}`
  return kind === 'user' || name.length === 0 ? name.join(':') || by : `The ${kind} ${name.join(':')}`
}

/** The agent that wants the call, if one does; `requestedBy` is who started its run. */
export const agentOf = ({ tool, details }: Approval) => (tool && (details as { agent?: string } | null)?.agent) || undefined

/** The votes that count: a yes to values that were changed since does not. */
export const votes = ({ decisions, argumentsHash }: Approval) => decisions.filter((vote) => !vote.argumentsHash || vote.argumentsHash === argumentsHash)

/** The first plain values of a call, by which two of one tool are told apart. */
export const gist = (approval: Approval) => Object.entries(approval.arguments ?? {}).filter(([, value]) => typeof value !== 'object').slice(0, 3).map(([key, value]) => `${heading(key)}: ${brief(value)}. `).join('')

/** Why an argument is not to be trusted, where something that the agent read has decided it. */
export function doubt({ details }: Approval, argument: string): string {
  const told = (details as { reasons?: { detail?: { steered?: { argument: string; sources: string[]; why: string }[] } }[] } | null)?.reasons ?? []
  const about = told.flatMap(({ detail }) => detail?.steered ?? []).filter((it) => it.argument.split('/')[1]?.replaceAll('~1', '/').replaceAll('~0', '~') === argument)
  return [...new Set(about.map(({ why, sources }) => `${why.charAt(0).toUpperCase()}${why.slice(1)} (${sources.join(', ')}).`))].join(' ')
}

/** What is asked, by whom, and who has said what so far. */
export function story(approval: Approval): string {
  const { requestedBy, tool, approvers, quorum } = approval
  const agent = agentOf(approval)
  const asks = agent ? `The agent ${agent} wants to use ${tool}, for ${name(requestedBy)}.` : tool ? `${asker(requestedBy)} wants to use ${tool}.` : `${asker(requestedBy)} started the run that asks.`
  const who = `${several(approvers.map(person), 'or')} ${approvers.length === 1 ? 'decides' : 'decide'}`
  const many = quorum > 1 ? `${quorum} have to agree, and ${who}` : who
  const said = votes(approval).map(({ by, decision, reason }) => `${name(by)} has ${decision === 'approve' ? 'approved' : 'rejected'}${reason ? `: “${reason}”` : ''}`)
  return [asks, `${many.charAt(0).toUpperCase()}${many.slice(1)}.`, ...said.map((words) => (/[.!?”]$/.test(words) ? words : `${words}.`))].join(' ')
}

/** Why the gateway asks and does not just go on, in words where the reason is one of its own. */
export function reasons({ terms, risk, tool, details }: Approval): string[] {
  const told = tool ? ((details as { reasons?: { why: string }[] } | null)?.reasons ?? []).map(({ why }) => why.replace(/(^|; )\//g, '$1')).map((why) => `${why.charAt(0).toUpperCase()}${why.slice(1)}.`) : []
  const rules = (terms?.rules ?? []).map((rule) => (rule === 'workflow-definition' ? 'Its workflow asks a person at this point.' : rule))
  if (told.length > 0) return [...told, ...(risk === 'destructive' ? [`What ${tool} does cannot be taken back.`] : [])]
  return [...(typeof terms?.why === 'string' ? [terms.why] : []), ...rules, ...(risk === 'destructive' && tool ? [`What ${tool} does cannot be taken back.`] : [])]
}

export const name = (principal: string) => principal.slice(principal.indexOf(':') + 1)

/** What a person typed in the place of a value, as the kind of value that was there; undefined where it is none. */
export function typed(former: unknown, text: string): unknown {
  if (typeof former === 'string' || former === null || former === undefined) return text
  if (typeof former === 'number') return text.trim() !== '' && Number.isFinite(Number(text)) ? Number(text) : undefined
  if (typeof former === 'boolean') return { yes: true, true: true, no: false, false: false }[text.trim().toLowerCase()]
  try {
    const value: unknown = JSON.parse(text)
    return Array.isArray(value) === Array.isArray(former) && typeof value === 'object' && value !== null ? value : undefined
  } catch {
    return undefined
  }
}

export const written = (value: unknown) => (typeof value === 'string' ? value : typeof value === 'boolean' ? (value ? 'yes' : 'no') : value === null || value === undefined ? '' : JSON.stringify(value))

/** Which arguments are others now than those that were looked at. */
export function changes(then: Arguments, now: Arguments): { name: string; was: unknown; is: unknown }[] {
  return [...new Set([...Object.keys(then), ...Object.keys(now)])]
    .filter((key) => JSON.stringify(then[key]) !== JSON.stringify(now[key]))
    .map((key) => ({ name: key, was: then[key], is: now[key] }))
}

/** The headings of the steps that come after one, as its workflow is written; a way that forks later is not guessed. */
export function next(definition: Definition | undefined, pointer: string, most = 3): string[] {
  const path = pointer.split('/').slice(1).map((part) => part.replaceAll('~1', '/').replaceAll('~0', '~'))
  const found: string[] = []
  for (let end = path.length; end > 0 && found.length < most; end--) {
    const at = path.slice(0, end).reduce<unknown>((value, part) => (value as Record<string, unknown> | undefined)?.[part], definition)
    // Branches of a fork are beside each other, not after.
    if (!Array.isArray(at) || path[end - 1] === 'branches') continue
    for (const step of at.slice(Number(path[end]) + 1) as Record<string, { then?: string; switch?: unknown }>[]) {
      if (found.length === most) break
      const [key, task] = Object.entries(step)[0] ?? ['', {}]
      found.push(heading(key))
      if (task.switch || task.then === 'end') return found
    }
  }
  return found
}
