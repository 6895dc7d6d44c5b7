import { describe, expect, it } from 'vitest'
import { callEffects, changes, describeOutcome, describeReasonReader, describeRequest, explainBarredEditor, explainNoEdits, formatArgument, isGrantable, listedTitle, mayHideContent, next, otherDetails, parseArgument, reasons, summarizeArguments, type Approval } from './decision'

describe('an edited argument', () => {
  it('keeps its type', () => {
    expect(parseArgument(12, '13.5')).toBe(13.5)
    expect(parseArgument(12, 'twelve')).toBeUndefined()
    expect(parseArgument('12', '13')).toBe('13')
    expect(parseArgument([1], '[1, 2]')).toEqual([1, 2])
    expect(parseArgument([1], '{"a": 1}')).toBeUndefined()
    expect(parseArgument(true, 'No')).toBe(false)
  })

  it('keeps its trailing zeros', () => {
    expect(formatArgument(parseArgument(12, '12.50'))).toBe('12.50')
    expect(formatArgument(parseArgument([1], '[100.10]'))).toBe('[\n  100.10\n]')
    expect(parseArgument({ amount: 1 }, '12.50')).toBeUndefined()
  })

  it('is reported when it is changed, added or removed', () => {
    expect(changes({ to: 'a', amount: 1 }, { to: 'b', note: 'x' }).map(({ name }) => name)).toEqual(['to', 'amount', 'note'])
  })
})

describe('the steps after a decision', () => {
  const steps = { do: [{ ask: { call: 'approval' } }, { pay: { try: [{ transfer: {} }, { book: {} }] } }, { which: { switch: [] } }, { later: {} }] } as never
  it('are listed up to the next switch', () => {
    expect(next(steps, '/do/0/ask')).toEqual(['Pay', 'Which'])
    expect(next(steps, '/do/1/pay/try/0/transfer')).toEqual(['Book', 'Which'])
  })

  it('are marked as conditional if they have a condition', () => {
    const refund = { do: [{ review: { call: 'approval' } }, { refund: { if: '.decision == "approve"', call: 'tool' } }, { notify: { call: 'tool' } }] }
    expect(next(refund, '/do/0/review')).toEqual(['Refund (only if its condition is met)', 'Notify'])
  })
})

describe('the description of a request', () => {
  const withApprovers = (...approvers: string[]) => describeRequest({ requestedBy: 'user:ada', approvers, quorum: 1, decisions: [] } as never)
  it('names the end user who confirmed a call, and does not promise that the agent gets the reason', () => {
    const refund = { requestedBy: 'service:shop/chat', tool: 'refund', approvers: [], quorum: 1, decisions: [], details: { endUser: 'ann', confirmed: true, fixedArguments: true, reasonWithheld: true } } as unknown as Approval
    expect(describeRequest(refund)).toContain('The end user is “ann”, who has confirmed this call.')
    expect(describeRequest({ ...refund, tool: undefined })).not.toContain('ann')
    expect(describeReasonReader(refund)).toContain('not your reason')
    expect(otherDetails(refund)).toBeNull()
  })

  it('lists each fact once, and keeps equal names of two policies apart', () => {
    const rows = (facts: object) => otherDetails({ tool: 'pay', details: { facts } } as unknown as Approval)
    expect(rows({ facts: { 'c.owed': 500 } })).toEqual({ 'fact c.owed': 500 })
    expect(rows({ a: { owed: 1 }, b: { owed: 2 } })).toEqual({ 'fact owed (a)': 1, 'fact owed (b)': 2 })
  })

  it('warns only of a mask that may hide more than a credential', () => {
    const warns = (form: string) => mayHideContent({ tool: 'pay', arguments: { form } } as unknown as Approval)
    expect(warns('password=__masked__&__masked__')).toBe(true)
    expect(warns('password=__masked__&to=eve&token=__masked__')).toBe(false)
  })

  it('names roles without an article', () => {
    expect(withApprovers('role:finance')).toContain('Anyone with the role finance can decide.')
    expect(withApprovers('role:finance', 'user:carol', 'role:admin')).toContain('Carol or anyone with the role finance or admin can decide.')
  })
})

describe('a call that a guardrail holds', () => {
  const holding = (held: object) => ({ tool: 'target', details: { findings: [], heldByGuardrail: { onUnknownOutcome: 'IDEMPOTENT', ...held } } }) as unknown as Approval

  it('is described as a model call without internal fields', () => {
    expect(callEffects(holding({ kind: 'MODEL' })).reject).toBe('The model is not called')
    expect(otherDetails(holding({ kind: 'MODEL' }))).toEqual({ findings: [] })
    expect(callEffects(holding({ kind: 'TOOL' })).reject).toBe('The tool is not called')
  })

  it('shows the reply if the model has already been called', () => {
    const approval = holding({ kind: 'MODEL', result: 'Hello' })
    expect(callEffects(approval).reject).toBe('The model’s reply is withheld')
    expect(otherDetails(approval)).toEqual({ findings: [], reply: 'Hello' })
  })
})

it('says that an approved run continues only if it is known not to be paused', () => {
  const approved = { status: 'approved', quorum: 1, decisions: [] } as unknown as Approval
  expect(describeOutcome(approved, 'running')).toBe('Approved. The run continues.')
  expect(describeOutcome(approved, 'suspended')).toContain('the run is paused')
  expect(describeOutcome(approved, 'faulted')).toBe('Approved, but the run failed afterwards.')
  expect(describeOutcome(approved, undefined)).toBe('Approved.')
})

it('warns in a list only about a call that may repeat an earlier one', () => {
  const titleUnder = (...rules: string[]) => listedTitle({ title: 'Call dispense', terms: { rules } } as unknown as Approval)
  expect(titleUnder('call-approvers', 'job-changed-effect')).toBe('Call dispense (warning: may repeat an earlier call)')
  expect(titleUnder('call-approvers')).toBe('Call dispense')
})

describe('a held local call', () => {
  const heldBy = (...rules: string[]) => ({
    tool: 'Bash', local: true, arguments: { description: 'Lists files', command: 'ls # \u202e' },
    details: { toolDigest: 'sha256:1', reasons: rules.map((rule) => ({ rule, why: 'held for review.' })) },
  }) as unknown as Approval

  it('is summarized by its command, with invisible characters marked', () => {
    expect(summarizeArguments(heldBy())).toBe('ls # <U+202E>')
    const input = 'text(await tools.exec_command({"cmd": "git push -f"}))'
    expect(summarizeArguments({ ...heldBy(), arguments: { input } })).toBe('… git push -f"}))')
  })

  it('has one full stop after its reason, and no digest among its details', () => {
    expect(reasons(heldBy('policy:p/r'))).toEqual(['Held for review.'])
    expect(otherDetails(heldBy())).toBeNull()
  })

  it('can be approved in advance only if no taint rule holds it', () => {
    expect(isGrantable(heldBy('policy:p/r'))).toBe(true)
    expect(isGrantable(heldBy('taint-steered', 'policy:p/r'))).toBe(false)
  })
})

it('says where edits are turned on only if a request offers none', () => {
  const explain = (rule: string, editable?: string[]) => explainNoEdits({ tool: 'refund', editable, details: { reasons: [{ rule }] } } as unknown as Approval)
  expect(explain('policy:team-support--refunds/big', [])).toContain('company policy')
  expect(explain('call-approvers', [])).toContain('list editable arguments')
  expect(explain('call-approvers', ['amount'])).toBeUndefined()
  expect(explain('policy:refunds/big')).toBeUndefined()
})

it('explains an exclusion by an edit only if the editor is excluded', () => {
  const explain = (...neverBy: string[]) => explainBarredEditor({ tool: 'refund', terms: { neverBy }, details: { lastEdit: { by: 'user:fiona' } } } as unknown as Approval)
  expect(explain('user:fiona')).toContain('fiona edited the arguments and therefore cannot approve')
  expect(explain('user:lena')).toBeUndefined()
})

it('marks a listed request that is older than a restore', () => {
  expect(listedTitle({ title: 'Pay', predatesRestore: true } as Approval)).toBe('Pay (warning: may have been decided before a restore)')
  expect(listedTitle({ title: 'Pay' } as Approval)).toBe('Pay')
})
