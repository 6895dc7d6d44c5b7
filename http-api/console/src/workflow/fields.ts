import { isMap, isScalar, isSeq, type Node, type Scalar, type YAMLMap } from 'yaml'
import { toWords } from './condition'
import type { Keys } from './edit'
import { heading } from './names'
import { value, type Block } from './tree'

/** The kind of control that edits a field. */
export type As = 'text' | 'long' | 'number' | 'time' | 'yes' | 'condition' | 'people' | 'channels' | 'arguments' | 'values' | 'parts' | 'tool' | 'agent' | 'model' | 'crew'

export interface Field {
  keys: Keys
  label: string
  as: As
  choices?: Record<string, string>
  /** Shows the field even when it is empty. Other empty fields are listed under "More". */
  wanted?: boolean
  /** Keeps the field when its text is deleted, because the step needs it. */
  keepsEmpty?: boolean
  hint?: string
}

const field = (keys: string, label: string, as: As = 'text', more: Partial<Field> = {}): Field => ({ keys: keys.split('.'), label, as, ...more })
const wanted = { wanted: true }
const ANSWER = { content: 'content only', response: 'content, status and headers', raw: 'raw bytes in Base64' }

/** The fields that every step can have. */
const COMMON: Field[] = [
  field('if', 'Only if', 'condition'),
  field('input.from', 'Input transform', 'long', { hint: 'Selects the input of the step' }),
  field('output.as', 'Output transform', 'long'),
  field('export.as', 'Export to context', 'long', { hint: 'Becomes $context' }),
  field('timeout.after', 'Timeout', 'time'),
  field('metadata.signalbox.labels', 'Run labels', 'values'),
]

const CALLS: Record<string, Field[]> = {
  tool: [field('with.tool', 'Tool', 'tool', wanted), field('with.arguments', 'Arguments', 'values', wanted), field('with.approval.approvers', 'Approvers', 'people', wanted)],
  agent: [field('with.agent', 'Agent', 'agent', wanted), field('with.message', 'Message', 'long', wanted), field('with.data', 'Data', 'values'), field('with.session', 'Session', 'text', { hint: 'Messages in one session share their history' })],
  crew: [field('with.crew', 'Crew', 'crew', wanted), field('with.topic', 'Topic', 'long', { ...wanted, hint: 'What the crew is asked to do' }), field('with.data', 'Data', 'parts')],
  approval: [
    field('with.title', 'Title', 'long', wanted), field('with.approvers', 'Approvers', 'people', wanted), field('with.details', 'Details', 'values', wanted),
    field('with.data', 'Fields that the approver can edit', 'values', wanted), field('with.schema', 'Schema of those fields', 'parts', { hint: 'A JSON Schema with titles, choices and limits' }),
    field('with.expires', 'Expires after', 'time', wanted), field('with.onReject', 'If rejected or expired', 'text', { ...wanted, choices: { fail: 'fail this step', continue: 'continue with the decision' } }),
    field('with.quorum', 'Required approvals', 'number'), field('with.escalate', 'Escalation', 'parts', { hint: "Adds approvers after a time, such as [{ after: PT4H, to: ['role:admin'] }]." }), field('with.notify', 'Notification channels', 'channels', wanted),
  ],
  http: [
    field('with.method', 'Method', 'text', { ...wanted, choices: { get: 'get', post: 'post', put: 'put', patch: 'patch', delete: 'delete', head: 'head' } }),
    field('with.endpoint', 'URL', 'text', wanted), field('with.body', 'Body', 'parts'), field('with.query', 'Query parameters', 'values'), field('with.headers', 'Headers', 'values'),
    field('with.output', 'Output', 'text', { choices: ANSWER }), field('with.redirect', 'Follow redirects', 'yes'),
  ],
  openapi: [
    field('with.document', 'OpenAPI document', 'parts', wanted), field('with.operationId', 'Operation', 'text', wanted), field('with.parameters', 'Parameters', 'values', wanted),
    field('with.output', 'Output', 'text', { choices: ANSWER }), field('with.redirect', 'Follow redirects', 'yes'), field('with.authentication', 'Authentication', 'parts'),
  ],
  map: [
    field('with.in', 'List', 'text', wanted), field('with.each', 'Item variable', 'text', wanted), field('with.concurrency', 'Concurrency', 'number', wanted),
    field('with.onFailure', 'If an item fails', 'text', { ...wanted, choices: { fail: 'fail the step', collect: 'record the error and continue', skip: 'skip the item' } }),
    field('with.tolerate', 'Tolerated failures', 'number'), field('with.at', 'Index variable'),
  ],
}

/** The options of a tool call that has approvers. */
const CALL_APPROVAL: Field[] = [
  field('with.approval.editable', 'Arguments that the approver can edit', 'arguments', wanted), field('with.approval.title', 'Title of the approval', 'long', wanted),
  field('with.approval.expires', 'Expires after', 'time', wanted), field('with.approval.notify', 'Notification channels', 'channels', wanted),
  field('with.approval.details', 'Details for the approver', 'values'), field('with.approval.quorum', 'Required approvals', 'number'), field('with.approval.escalate', 'Escalation', 'parts'),
]

const KINDS: Record<string, Field[]> = {
  do: [],
  set: [field('set', 'Values', 'values', wanted)],
  switch: [],
  for: [field('for.in', 'List', 'text', wanted), field('for.each', 'Item variable', 'text', wanted), field('for.at', 'Index variable'), field('while', 'While', 'condition')],
  fork: [field('fork.compete', 'First branch to finish wins', 'yes', wanted)],
  try: [
    field('catch.retry', 'Retry policy', 'parts', { ...wanted, hint: 'A name from use.retries, or delay, backoff and limit' }), field('catch.when', 'Catch when', 'condition'),
    field('catch.exceptWhen', 'Do not catch when', 'condition'), field('catch.errors.with', 'Error filter', 'values'), field('catch.as', 'Error variable'),
  ],
  raise: [
    field('raise.error', 'Error', 'values', wanted),
  ],
  wait: [field('wait', 'Duration', 'time', wanted)],
  emit: [field('emit.event.with', 'Event', 'values', wanted)],
  listen: [
    field('listen.to', 'Events', 'parts', { ...wanted, hint: 'Use one, any or all' }),
    field('listen.read', 'Read', 'text', { choices: { data: 'event data', envelope: 'whole envelope', raw: 'raw bytes' } }), field('foreach.item', 'Item variable'),
  ],
  run: [],
}

const RUNS: Record<string, Field[]> = {
  workflow: [
    field('run.workflow.namespace', 'Namespace', 'text', wanted), field('run.workflow.name', 'Workflow', 'text', wanted), field('run.workflow.version', 'Version', 'text', wanted),
    field('run.workflow.input', 'Input', 'values', wanted),
  ],
  shell: [field('run.shell.command', 'Command', 'long', wanted), field('run.shell.arguments', 'Arguments', 'parts'), field('run.shell.environment', 'Environment', 'values')],
  script: [field('run.script.language', 'Language', 'text', wanted), field('run.script.code', 'Code', 'long', wanted), field('run.script.arguments', 'Arguments', 'parts'), field('run.script.environment', 'Environment', 'values')],
  container: [field('run.container.image', 'Image', 'text', wanted), field('run.container.command', 'Command', 'long'), field('run.container.environment', 'Environment', 'values')],
}
const RUN = [field('run.await', 'Wait for completion', 'yes'), field('run.return', 'Output', 'text', { choices: { stdout: 'standard output', stderr: 'standard error', code: 'exit code', all: 'all of these', none: 'nothing' } })]

const ROLES: Record<string, string> = { system: 'Instructions', developer: 'Instructions', user: 'Prompt', assistant: 'Earlier reply' }

/** Each plain message of a model's request has a field of its own. Any other request is edited as YAML. */
function modelFields(task: YAMLMap): Field[] {
  const model = field('with.model', 'Model', 'model', wanted)
  const request = task.getIn(['with', 'request'])
  const messages = isMap(request) ? (request.toJSON() as { messages?: unknown }).messages : undefined
  const isPlain = (message: Record<string, unknown> | null) => typeof message?.content === 'string' && Object.keys(message).length === 2 && String(message.role) in ROLES
  if (!Array.isArray(messages) || !messages.every(isPlain)) return [model, field('with.request', 'Request', 'parts', { ...wanted, hint: 'In the format of Chat Completions' })]
  return [
    model,
    ...messages.map(({ role }: { role: string }, index): Field => ({ keys: ['with', 'request', 'messages', index, 'content'], label: ROLES[role]!, as: 'long', keepsEmpty: true })),
    field('with.request.max_tokens', 'Maximum tokens', 'number'), field('with.request.temperature', 'Temperature', 'number'), field('with.request.response_format', 'Response format', 'parts'),
  ]
}

/** Returns the form fields of a step: those defined for its kind, and any others that the YAML contains. */
export function fieldsOf({ kind, task }: Block): Field[] {
  if (!task) return []
  const call = String(value(task, 'call') ?? '')
  const runs = kind === 'run' ? Object.keys(RUNS).find((what) => task.hasIn(['run', what])) : undefined
  const own = call === 'model' ? modelFields(task) : kind === 'call' ? (CALLS[call] ?? [field('call', 'Function', 'text', wanted), field('with', 'Arguments', 'values', wanted)]) : [...(KINDS[kind] ?? []), ...(runs ? RUNS[runs]! : []), ...(kind === 'run' ? RUN : [])]
  const known = call === 'tool' && task.hasIn(['with', 'approval']) ? [...own, ...CALL_APPROVAL] : own
  return [...known, ...others(task, [...known, ...COMMON]), ...COMMON]
}

/** Keys that the diagram shows instead of the form: the step type, its target and its nested steps. */
const ELSEWHERE = ['call', 'then', 'switch', 'do', 'try', 'fork.branches', 'catch.do', 'foreach.do', 'with.do', 'metadata.signalbox.compensate', 'with.request.messages']

function others(node: unknown, known: Field[], keys: Keys = []): Field[] {
  const here = keys.join('.')
  if (ELSEWHERE.includes(here) || known.some((one) => one.keys.join('.') === here)) return []
  const around = keys.length === 0 || [...known.map((one) => one.keys.join('.')), ...ELSEWHERE].some((one) => one.startsWith(`${here}.`))
  if (isMap(node) && around) return node.items.flatMap((pair) => others(pair.value, known, [...keys, String((pair.key as Scalar).value)]))
  return [{ keys, label: heading(keys.map(String).map(toWords).slice(-2).join(' ')), as: isScalar(node) ? 'long' : isMap(node) ? 'values' : 'parts' }]
}

/** Returns the YAML node of a field. */
export function nodeAt({ task }: Block, keys: Keys): Node | undefined {
  const node = task?.getIn(keys, true)
  return isScalar(node) || isMap(node) || isSeq(node) ? (node as Node) : undefined
}
