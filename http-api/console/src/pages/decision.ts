import { ExactNumber, formatExactJson, parseNumber, parseVerbatimJson } from '../api/exactJson'
import type { Schemas } from '../api/gateway'
import { summarizeCommand } from '../conversation/command'
import type { SteeredFinding } from '../incidents/SteeringPassages'
import { withVisibleCodes } from '../ui/invisible'
import type { Definition } from '../ui/runs'
import { heading, formatApprovers } from '../workflow/names'
import { brief } from '../workflow/sample'

export type Approval = Schemas['Approval']
export type Arguments = Record<string, unknown>

/** Formats a requester for the start of a sentence: `agent:reviewer` becomes "The agent reviewer". */
export function formatRequester(by: string): string {
  const [kind, ...name] = by.split(':')
  if (kind === 'run') return 'The run'
  if (kind === 'event') return `An event from ${name.join(':')}`
  return kind === 'user' || name.length === 0 ? name.join(':') || by : `The ${kind} ${name.join(':')}`
}

/** Returns the agent that requested the call, if any. `requestedBy` names the principal that started the run. */
export const agentOf = ({ tool, details }: Approval) => (tool && (details as { agent?: string } | null)?.agent) || undefined

/** Returns what a guardrail holds of a model call: its request, or the reply that has already arrived. */
export function heldModelContent({ details }: Approval): 'request' | 'reply' | undefined {
  const held = (details as { heldByGuardrail?: { kind?: string; result?: unknown } } | null)?.heldByGuardrail
  if (held?.kind !== 'MODEL') return undefined
  return held.result === undefined ? 'request' : 'reply'
}

/** Describes the immediate effect of approving and of rejecting a call. */
export function callEffects(approval: Approval): { approve: string; reject: string } {
  const held = heldModelContent(approval)
  if (approval.local) return { approve: `The call to ${approval.tool} is released`, reject: 'The call is withheld' }
  if (held === 'reply') return { approve: 'The model’s reply is released', reject: 'The model’s reply is withheld' }
  return { approve: `${approval.tool} is called`, reject: `The ${held ? 'model' : 'tool'} is not called` }
}

interface RequestDetails { userRequest?: string; userRequestUntrusted?: boolean; argumentErrors?: string; endUser?: string; confirmed?: boolean; fixedArguments?: boolean; reasonWithheld?: boolean; retried?: boolean; earlierDecisions?: (Approval['decisions'][number] & { arguments?: Arguments })[]; lastEdit?: { by: string; before: Arguments }; requestedArguments?: Arguments; declaredApproval?: { details?: unknown } }

/** Returns what the details of a call say about the request that led to it. A workflow writes the details of its own step, unless the preview has its data. */
export const requestDetails = ({ tool, details, preview }: Approval): RequestDetails => ((Boolean(tool) || Boolean(preview?.data)) && (details as RequestDetails | null)) || {}

const REQUEST_DETAILS = ['userRequest', 'userRequestIn', 'userRequestUntrusted', 'argumentErrors', 'endUser', 'confirmed', 'fixedArguments', 'reasonWithheld', 'retried', 'earlierDecisions', 'requestedArguments', 'lastEdit', 'previousFacts', 'editable', 'declaredApproval']
const LOCAL_DETAILS = ['repeatKey', 'repeatSubjects', 'folders', 'folderKeys', 'local', 'callId', 'workingDirectory', 'toolNamespace']
const SCRIPT_START = /^[^"'`]{0,200}tools\.\w+\((?:\{\s*"?cmd"?:\s*)?["'`]/

/** Returns the details of a request. For a call, it omits internal fields and those that the page shows elsewhere. */
export function otherDetails(approval: Approval): object | null {
  const { details, tool, preview } = approval
  if (preview?.data) return preview.data
  if (typeof details !== 'object' || details === null) return null
  const held = heldModelContent(approval)
  const omitted = tool ? ['reasons', 'description', 'agent', 'toolDigest', 'actingAs', 'earlierCalls', ...REQUEST_DETAILS, ...(approval.local ? LOCAL_DETAILS : []), ...(held ? ['heldByGuardrail'] : [])] : [...(approval.terms?.items ? ['items'] : []), ...(preview?.hiddenDetails ?? [])]
  const rest: [string, unknown][] = Object.entries(details).filter(([key]) => !omitted.includes(key)).flatMap((it) => (tool && it[0] === 'facts' ? listFacts(it[1]) : [it]))
  const declared = requestDetails(approval).declaredApproval?.details ?? {}
  rest.push(...Object.entries(isPlainObject(declared) ? declared : { details: declared }))
  if (tool && held === 'reply') rest.push(['reply', (details as { heldByGuardrail: { result: unknown } }).heldByGuardrail.result])
  return rest.length > 0 ? Object.fromEntries(rest) : null
}

/** Gives each fact a row. It names the policy only if several have facts, because two can use the same name. */
function listFacts(facts: unknown): [string, unknown][] {
  if (!isPlainObject(facts) || !Object.values(facts).every(isPlainObject)) return [['facts', facts]]
  const policies = Object.entries(facts as Record<string, object>)
  return policies.flatMap(([policy, values]) => Object.entries(values).map(([path, value]): [string, unknown] => [`fact ${path}${policies.length > 1 ? ` (${policy})` : ''}`, value]))
}

/** The gateway masks an unclear value in parts, and leaves only its separators between them. */
const DIVIDED_MASK = /__masked__(?:u0026|[;|&`()<>/?#\\]){1,512}__masked__/

/** Returns whether a mask may cover more than a credential, such as a further parameter or command. */
export const mayHideContent = (approval: Approval): boolean => DIVIDED_MASK.test(formatExactJson([approval.arguments ?? null, otherDetails(approval)]))

/** Returns the votes that count. A vote on arguments that have since changed does not count. */
export const votes = ({ decisions, argumentsHash }: Approval) => decisions.filter((vote) => !vote.argumentsHash || vote.argumentsHash === argumentsHash)

const GRANTABLE_RULES = ['tool-approvers']

/** Ends a text with a full stop, unless it ends with a punctuation mark already. */
const sentence = (text: string): string => (/[.!?…]$/.test(text.trimEnd()) ? text.trimEnd() : `${text}.`)

const isPlainObject = (value: unknown): value is object => typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof ExactNumber)

/** Summarizes the command or the first scalar arguments, which distinguish two calls of the same tool. */
export function summarizeArguments({ arguments: own, local, preview }: Approval): string {
  const given = own ?? (preview?.data as { plannedCall?: Pick<Approval, 'arguments'> } | undefined)?.plannedCall?.arguments
  const command = local && summarizeCommand(given)
  if (command) return command
  // Codex begins every script alike, so a list shows it from its first command or patch.
  const script = local ? SCRIPT_START.exec(String((given as { input?: unknown } | undefined)?.input)) : null
  if (script) return withVisibleCodes(`… ${script.input.slice(script[0].length, script[0].length + 200)}`)
  // An imported operation has most of its values in the argument `body`.
  const entries = Object.entries(given ?? {}).flatMap(([key, value]): [string, unknown][] => (isPlainObject(value) ? Object.entries(value) : [[key, value]]))
  const scalars = entries.filter(([, value]) => typeof value !== 'object' || value instanceof ExactNumber).slice(0, 3)
  return withVisibleCodes(scalars.map(([key, value]) => `${heading(key)}: ${sentence(value instanceof ExactNumber ? value.digits : brief(value))}`).join(' '))
}

/** Returns the title for a list. It marks a request from before a restore, and a call that a restarted agent may have made before with other arguments. */
export const listedTitle = ({ title, terms, predatesRestore }: Approval): string =>
  predatesRestore ? `${title} (warning: may have been decided before a restore)` : (terms?.rules?.includes('job-changed-effect') ? `${title} (warning: may repeat an earlier call)` : title)

/** Returns the calls of the job that this one may repeat, with their states at the time of the request. */
export const earlierCalls = ({ tool, details }: Approval) =>
  (tool && (details as { earlierCalls?: { call: number; tool: string; state: string; arguments: Arguments }[] } | null)?.earlierCalls) || []

/** Returns the names of the rules that hold a call. */
export const holdingRules = ({ tool, details }: Approval): string[] =>
  ((tool && (details as { reasons?: { rule?: string }[] } | null)?.reasons) || []).flatMap(({ rule }) => rule ?? [])

/** Explains why a request offers no edit, and where edits are turned on. */
export function explainNoEdits(approval: Approval): string | undefined {
  if (approval.editable?.length !== 0 || approval.local || requestDetails(approval).fixedArguments) return undefined
  return holdingRules(approval).includes('call-approvers')
    ? 'The arguments cannot be edited. The author of the workflow or protected function can list editable arguments in its approval.'
    : 'The arguments cannot be edited, because a team’s policy asks and the team does not own the tool. To allow edits, an administrator moves the rule to a company policy. To get other values now, reject the call and name them in your reason.'
}

/** Says what to do if the editor of the arguments is excluded from this request. */
export function explainBarredEditor(approval: Approval): string | undefined {
  const editor = requestDetails(approval).lastEdit?.by
  if (!editor || !approval.terms?.neverBy?.includes(editor)) return undefined
  return `${name(editor)} edited the arguments and therefore cannot approve them. Another approver has to decide. If there is none, have an administrator add one, or cancel the run and start it again with the right values.`
}

/** Returns whether a standing grant would let an equal call pass. No grant overrides a taint rule or a guardrail. */
export function isGrantable(approval: Approval): boolean {
  const rules = holdingRules(approval)
  return rules.length > 0 && rules.every((rule) => (approval.local ? rule.startsWith('policy:') : GRANTABLE_RULES.includes(rule)))
}

/** Returns the findings about the arguments that untrusted content has steered. */
export const steeredFindings = ({ details }: Approval): SteeredFinding[] =>
  ((details as { reasons?: { detail?: { steered?: SteeredFinding[] } }[] } | null)?.reasons ?? []).flatMap(({ detail }) => detail?.steered ?? [])

/** Explains why an argument is untrusted, if content that the agent read has influenced it. */
export function untrustedReason(approval: Approval, argument: string): string {
  const about = steeredFindings(approval).filter((it) => it.argument.split('/')[1]?.replaceAll('~1', '/').replaceAll('~0', '~') === argument)
  return [...new Set(about.map(({ why, sources }) => `${why.charAt(0).toUpperCase()}${why.slice(1)} (${sources.join(', ')}).`))].join(' ')
}

interface ActingAccount { server: string; principal: string; consent?: { account: string }; loan?: string }

/** Names the upstream account under which an approved call is sent, if it has one. */
function describeAccount({ tool, details }: Approval): string[] {
  const acting = tool && (details as { actingAs?: ActingAccount } | null)?.actingAs
  if (!acting) return []
  const { server, principal, consent, loan } = acting
  return [consent
    ? `The call is sent as “${consent.account}” at ${server}, ${loan ? 'lent' : 'connected'} by ${name(principal)}.`
    : `The call uses the account at ${server} that ${name(principal)} has yet to connect.`]
}

/** Names the end user of a call, and says whether the call was confirmed. */
function describeSender(approval: Approval): string[] {
  const { endUser, confirmed } = requestDetails(approval)
  if (!endUser) return confirmed ? ['The sender of the message has confirmed this call.'] : []
  return [`The end user is “${withVisibleCodes(endUser)}”${confirmed ? ', who has confirmed this call' : ''}.`]
}

/** Describes who learns the reason for rejecting a call. */
export function describeReasonReader(approval: Approval): string {
  if (approval.local) return 'The reply has your reason in its place'
  if (requestDetails(approval).reasonWithheld) return 'The agent is told, but not your reason'
  return `${agentOf(approval) ? 'The agent' : 'The run'} receives your reason`
}

/** Describes the request and its approvers. */
export function describeRequest(approval: Approval): string {
  const { requestedBy, tool, approvers, quorum } = approval
  const agent = agentOf(approval)
  const asks = agent ? `The agent ${agent} wants to call ${tool} on behalf of ${name(requestedBy)}.` : tool ? `${formatRequester(requestedBy)} wants to call ${approval.local ? 'its local tool ' : ''}${tool}.` : `${formatRequester(requestedBy)} started the run that requests this approval.`
  const barred = approval.terms?.neverBy ?? []
  const who = `${formatApprovers(approvers)} can decide${barred.length > 0 ? `, but not ${formatApprovers(barred)}` : ''}`
  const many = quorum > 1 ? `${quorum} approvals are required, and ${who}` : who
  return [asks, ...describeSender(approval), ...describeAccount(approval), `${many.charAt(0).toUpperCase()}${many.slice(1)}.`].join(' ')
}

/** Describes the result of a decision. The status of the run is undefined if the user may not read the run. */
export function describeOutcome(approval: Approval, run: Schemas['RunStatus'] | undefined): string {
  const missing = approval.quorum - votes(approval).filter(({ decision }) => decision === 'approve').length
  switch (approval.status) {
    case 'open': return missing > 0 ? `Your approval is recorded. ${missing === 1 ? 'One more approval is' : `${missing} more approvals are`} required.` : 'Your decision is recorded.'
    case 'approved': return describeApproved(approval, run)
    case 'rejected': return approval.decisions.at(-1)?.earlierCall ? 'The call was not made again. The agent gets the earlier result.' : `Rejected${approval.decisions.at(-1)?.reason ? `: “${approval.decisions.at(-1)!.reason}”` : '.'}`
    case 'expired': return 'The request expired, which counts as a rejection.'
    case 'withdrawn': return 'The request was withdrawn.'
  }
}

function describeApproved({ local }: Approval, run: Schemas['RunStatus'] | undefined): string {
  if (run === 'suspended') return 'Approved, but the run is paused. It continues only when it is resumed.'
  if (run === 'faulted') return 'Approved, but the run failed afterwards.'
  if (run === undefined || run === 'cancelled') return 'Approved.'
  if (local) return 'Approved. The client gets the call if it is still waiting or repeats its request.'
  return run === 'completed' ? 'Approved. The run has ended.' : 'Approved. The run continues.'
}

/** A rule without a reason of its own has only its name, which the page shows separately. */
const explain = ({ rule, why }: { rule?: string; why: string }) => (why === `rule ${rule}` ? 'a policy requires approval for this call' : why.replace(/ is declared to need an approval$/, ' always needs approval'))

/** Lists the reasons why approval is required, as sentences. */
export function reasons({ terms, risk: declared, tool, details, local }: Approval): string[] {
  // The gateway does not know what a local tool does.
  const risk = local ? undefined : declared
  const told = tool ? ((details as { reasons?: { why: string }[] } | null)?.reasons ?? []).map((reason) => explain(reason).replace(/(^|; )\//g, '$1')).map((why) => sentence(why.charAt(0).toUpperCase() + why.slice(1))) : []
  // That a workflow asks by design tells an approver nothing.
  const rules = (terms?.rules ?? []).filter((rule) => rule !== 'workflow-definition')
  if (told.length > 0) return [...new Set(told), ...(risk === 'destructive' ? [`A call to ${tool} cannot be undone.`] : [])]
  return [...(typeof terms?.why === 'string' ? [terms.why] : []), ...rules, ...(risk === 'destructive' && tool ? [`A call to ${tool} cannot be undone.`] : [])]
}

export const name = (principal: string) => principal.slice(principal.indexOf(':') + 1)

/** Parses edited text as the type of the previous value. Returns undefined if the text does not match that type. */
export function parseArgument(former: unknown, text: string): unknown {
  if (typeof former === 'string' || former === null || former === undefined) return text
  if (typeof former === 'number' || former instanceof ExactNumber) return parseNumber(text)
  if (typeof former === 'boolean') return { yes: true, true: true, no: false, false: false }[text.trim().toLowerCase()]
  try {
    const value = parseVerbatimJson(text)
    return (Array.isArray(former) ? Array.isArray(value) : isPlainObject(value)) ? value : undefined
  } catch {
    return undefined
  }
}

export const formatArgument = (value: unknown) => (typeof value === 'string' ? value : typeof value === 'boolean' ? (value ? 'yes' : 'no') : value === null || value === undefined ? '' : formatExactJson(value, 2))

/** Lists the arguments that differ from the ones that the user reviewed. */
export function changes(then: Arguments, now: Arguments): { name: string; was: unknown; is: unknown }[] {
  return [...new Set([...Object.keys(then), ...Object.keys(now)])]
    .filter((key) => JSON.stringify(then[key]) !== JSON.stringify(now[key]))
    .map((key) => ({ name: key, was: then[key], is: now[key] }))
}

const CONDITIONAL = ' (only if its condition is met)'

/** Splits the gateway's description of a decision's effect into the stops of a route. */
export const toStops = (effect: string): string[] => effect.replace(/\.$/, '').split('. ')

/** Returns the headings of the steps that follow a step in the definition, up to the next switch. A step with an `if` is marked as conditional. */
export function next(definition: Definition | undefined, pointer: string, most = 3): string[] {
  const path = pointer.split('/').slice(1).map((part) => part.replaceAll('~1', '/').replaceAll('~0', '~'))
  const found: string[] = []
  for (let end = path.length; end > 0 && found.length < most; end--) {
    const at = path.slice(0, end).reduce<unknown>((value, part) => (value as Record<string, unknown> | undefined)?.[part], definition)
    // The branches of a fork run in parallel, so they do not follow each other.
    if (!Array.isArray(at) || path[end - 1] === 'branches') continue
    for (const step of at.slice(Number(path[end]) + 1) as Record<string, { if?: string; then?: string; switch?: unknown }>[]) {
      if (found.length === most) break
      const [key, task] = Object.entries(step)[0] ?? ['', {}]
      found.push(task.if === undefined ? heading(key) : heading(key) + CONDITIONAL)
      if (task.switch || task.then === 'end') return found
    }
  }
  return found
}
