import { useMutation, useQuery, useQueryClient, useSuspenseQuery } from '@tanstack/react-query'
import { Link, Navigate, useParams, useSearch } from '@tanstack/react-router'
import { useRef, useState } from 'react'
import { Input, Label, TextArea, TextField } from 'react-aria-components'
import { gateway, unwrap, read, ApiError } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { definition, diagnosis, myApprovals } from '../api/reads'
import { SteeringPassages } from '../incidents/SteeringPassages'
import { describeLoss } from '../run/loss'
import { Button, ButtonLink } from '../ui/Button'
import { InvisibleCharacterWarning } from '../ui/ExactText'
import { Check, Note, Stop, Warning } from '../ui/icons'
import { withVisibleCodes } from '../ui/invisible'
import { DecisionRoutes } from '../ui/DecisionRoutes'
import { useNow } from '../ui/now'
import { Page } from '../ui/Shell'
import { moment, span } from '../ui/time'
import { Fields, Value } from '../ui/Value'
import { heading, formatApprovers, joinWords } from '../workflow/names'
import dialog from '../forms/Forms.module.css'
import css from './ApprovalsPage.module.css'
import { toStops, callEffects, changes, heldModelContent, holdingRules, isGrantable, summarizeArguments, otherDetails, untrustedReason, name, next, reasons, describeOutcome, describeReasonReader, describeRequest, parseArgument, requestDetails, steeredFindings, votes, formatArgument, type Approval, type Arguments } from './decision'
import { ActionTable, describeHiddenActions } from './ActionTable'
import { HoldAdvice } from './HoldAdvice'
import { PlanDifferences } from './PlanDifferences'
import { Delegate, StandingGrant } from './ApprovalDialogs'
import { ApprovalForm, isReadable } from './ApprovalForm'
import { LocalCallArguments } from './LocalCallArguments'
import { RecentDecisions } from './RecentDecisions'
import { AWAITING_APPROVAL } from './statusFilter'

/** Lists are eventually consistent, so they are refetched this many milliseconds after a decision. */
const LIST_REFRESH_DELAY_MS = 1_500

export default function ApprovalsPage() {
  const questions = useSuspenseQuery({ ...myApprovals, refetchInterval: 10_000 }).data.items
  const chosen = (useParams({ strict: false }) as { id?: string }).id
  const { run } = useSearch({ strict: false }) as { run?: string }
  const id = chosen ?? (run ? undefined : questions[0]?.id)
  const now = useNow()
  const may = usePermissions()
  return (
    <Page>
      <div className={css.pair} data-chosen={chosen || run ? true : undefined}>
        <nav aria-label="Pending approvals">
          <h1>Approvals</h1>
          {questions.length === 0 && <p className={css.none}>No approvals are waiting for your decision.</p>}
          <ul className={css.list}>
            {questions.map((each) => (
              <li key={each.id}>
                <Link to="/approvals/$id" params={{ id: each.id }} activeOptions={{ includeSearch: false }} data-status={each.id === id ? 'active' : undefined}>
                  <b>{each.title}</b>
                  <span className={css.summary}>{summarizeArguments(each)}</span>
                  <span>{name(each.requestedBy)}{requestDetails(each).endUser && ` for ${withVisibleCodes(requestDetails(each).endUser!)}`}, {each.expires ? `${span(Date.parse(each.expires) - now)} left` : 'no expiry'}</span>
                </Link>
              </li>
            ))}
          </ul>
          {may('run:read') && <p className={css.runs}><Link to="/runs" search={AWAITING_APPROVAL as never}>List runs awaiting approval</Link></p>}
          <RecentDecisions />
        </nav>
        {id && <ApprovalDetails key={id} id={id} />}
        {!id && run && <NewestApproval run={String(run)} />}
      </div>
    </Page>
  )
}

/** Leads to a run's newest approval. A workflow can link here before it has requested one. */
function NewestApproval({ run }: { run: string }) {
  const newest = useSuspenseQuery({ ...read('/v1/approvals', { query: { run, limit: 1 } }), refetchInterval: 3_000, gcTime: 0 }).data.items[0]
  return newest
    ? <Navigate to="/approvals/$id" params={{ id: newest.id }} replace />
    : <p className={css.none}>This run has no approval that you can see. Only its approvers and its team can see one.</p>
}

/** Adds the fields that the gateway has refused to its message. */
function describeRefusal({ message, problem }: ApiError): string {
  const fields = (problem.errors ?? []).map((error) => `${heading(error.pointer.replace(/^\/(arguments\/?)?/, '') || 'data')}: ${error.message}.`)
  return [message, ...fields].join(' ')
}

function ApprovalDetails({ id }: { id: string }) {
  const question = read('/v1/approvals/{id}', { path: { id } })
  const approval = useSuspenseQuery({ ...question, refetchInterval: 10_000 }).data
  const cache = useQueryClient()
  const may = usePermissions()
  /** The request as the user reviewed it. The decision applies only to these arguments. */
  const [seen, look] = useState(approval)
  const [draft, write] = useState<Record<string, string> | null>(null)
  const [data, setData] = useState<Arguments | null>(null)
  const form = useRef<HTMLFormElement>(null)
  const [reason, setReason] = useState('')
  const [asked, ask] = useState(false)
  const [repeats, setRepeats] = useState(false)
  const field = useRef<HTMLInputElement>(null)
  const run = useQuery({ ...read('/v1/runs/{id}', { path: { id: approval.run } }), refetchInterval: ({ state }) => ['suspended', 'running'].includes(state.data?.status ?? '') && 10_000 }).data
  const workflow = useQuery({ ...definition(run?.workflow ?? { namespace: '', name: '', version: '' }), enabled: !!run }).data?.definition
  const suspended = run?.status === 'suspended'
  const failed = approval.status === 'approved' && run?.status === 'faulted'
  const loss = describeLoss(useQuery({ ...diagnosis(approval.run), enabled: suspended }).data)

  const given = (seen.arguments ?? {}) as Arguments
  // A repair can add an argument or change its type, so it edits all arguments as one JSON object.
  const repairs = requestDetails(approval).argumentErrors !== undefined
  const editable: Arguments = repairs ? { arguments: given } : given
  const parsed: Arguments = Object.fromEntries(Object.entries(editable).map(([key, value]) => [key, draft?.[key] === undefined ? value : parseArgument(value, draft[key])]))
  const faulty = Object.keys(parsed).filter((key) => parsed[key] === undefined && editable[key] !== undefined)
  const values = repairs ? ((parsed.arguments ?? given) as Arguments) : (data ?? parsed)
  const edited = changes(given, values)
  const repeatable = edited.length === 0 && Object.hasOwn(approval.details ?? {}, 'repeatKey')
  const moved = approval.argumentsHash === seen.argumentsHash ? [] : changes(given, (approval.arguments ?? {}) as Arguments)

  const decide = useMutation({
    mutationFn: (decision: 'approve' | 'reject') => unwrap(gateway.POST('/v1/approvals/{id}/decisions', { params: { path: { id } }, body: {
      decision, requestedAt: approval.requestedAt, ...(reason.trim() && { reason: reason.trim() }), ...(seen.argumentsHash && { argumentsHash: seen.argumentsHash }), ...(decision === 'approve' && edited.length > 0 && { arguments: values as never }),
      ...(decision === 'approve' && repeatable && repeats && { repeats }),
    } })),
    onSuccess: (after) => { cache.setQueryData(question.queryKey, after); look(after); write(null); setData(null) },
    // The request may have changed whether or not the decision was accepted.
    onSettled: () => { setTimeout(() => void cache.invalidateQueries(), LIST_REFRESH_DELAY_MS); return cache.invalidateQueries() },
  })
  function send(decision: 'approve' | 'reject') {
    if (decision === 'approve' && !isReadable(form.current)) return
    const needed = decision === 'reject' || approval.terms?.reasonRequired
    if (!needed || reason.trim() !== '') return decide.mutate(decision)
    ask(true)
    field.current?.focus()
  }

  const open = approval.status === 'open'
  const voted = decide.isSuccess
  // A person in a crew is asked for a text answer instead of an approval.
  const words = approval.requestedBy.startsWith('run:') && !!approval.terms?.reasonRequired
  // The gateway refuses edits to a held model call.
  const model = heldModelContent(approval) !== undefined
  const details = otherDetails(approval)
  const { userRequest, userRequestUntrusted, argumentErrors, fixedArguments } = requestDetails(approval)
  // The gateway accepts a vote only for valid arguments, so an earlier vote has repaired them.
  const unrepaired = repairs && votes(approval).length === 0
  const rules = holdingRules(approval)
  const hiddenActions = describeHiddenActions(approval.hiddenRelatedActions)
  const steps = next(workflow, approval.task)
  const after = approval.local ? ['The client executes it, if it still waits or asks again'] : !approval.tool && approval.preview ? toStops(approval.preview.ifApproved) : steps.length > 0 ? steps : ['The run continues']
  return (
    <article className={css.question}>
      <header>
        <h2>{approval.title}</h2>
        <p>{describeRequest(approval)}</p>
      </header>

      {suspended && loss && (
        <section className={css.moved} role="alert">
          <h3><Warning size={16} aria-hidden />This request may have been decided before</h3>
          <p>{loss} Check in the external systems which calls took effect before you decide.</p>
        </section>
      )}
      {userRequest && (
        <section>
          <h3>{userRequestUntrusted ? 'The request to the agent' : 'The user’s request'}</h3>
          <blockquote className={css.request}>{withVisibleCodes(userRequest)}</blockquote>
          {userRequestUntrusted && <p className={css.doubt}><Warning size={15} aria-hidden />An event, a tool or another agent wrote a part of this text.</p>}
        </section>
      )}
      {unrepaired && open && <p className={css.changed}>The requested arguments do not fit the tool’s schema ({argumentErrors}). Edit them before you approve, or reject the call.</p>}
      {approval.tool && <section aria-label="Arguments">
        {draft ? (
          <div className={css.values}>
            {Object.entries(editable).map(([key, value]) => (
              <div key={key}>
                <TextField value={draft[key] ?? formatArgument(value)} onChange={(text) => write({ ...draft, [key]: text })} isInvalid={faulty.includes(key)}>
                  <Label>{heading(key)}</Label>
                  {formatArgument(value).length > 60 || formatArgument(value).includes('\n') || typeof value === 'object' ? <TextArea rows={4} /> : <Input />}
                </TextField>
              </div>
            ))}
          </div>
        ) : approval.local ? <LocalCallArguments approval={seen} /> : (
          <dl className={css.values}>
            {Object.entries(given).map(([key, value]) => (
              <div key={key} data-doubt={untrustedReason(seen, key) !== '' || undefined}>
                <dt>{heading(key)}</dt><dd><Value value={value} />{untrustedReason(seen, key) && <p className={css.doubt}><Warning size={15} aria-hidden />{untrustedReason(seen, key)}</p>}</dd>
              </div>
            ))}
          </dl>
        )}
        {(draft || !approval.local) && <InvisibleCharacterWarning value={values} repeat />}
        {open && !voted && !model && !fixedArguments && <Button look="quiet" onPress={() => write(draft ? null : {})}><Note size={16} />{draft ? 'Discard edits' : 'Edit arguments'}</Button>}
        {faulty.length > 0 && <p role="alert" className={css.changed}>{joinWords(faulty.map(heading))}: the value has the wrong type.</p>}
        {edited.length > 0 && faulty.length === 0 && <p className={css.changed}>You have edited the arguments. {votes(approval).length > 0 && `${joinWords(votes(approval).map(({ by }) => name(by)))} must approve again, because the earlier approval covered the old arguments.`}</p>}
      </section>}
      <PlanDifferences approval={seen} />
      {moved.length > 0 && open && (
        <section className={css.moved} role="alert">
          <h3><Warning size={16} aria-hidden />The arguments changed while you were reviewing them</h3>
          <dl>{moved.map(({ name: key, was, is }) => <div key={key}><dt>{heading(key)}</dt><dd><del><Value value={was} /></del> <ins><Value value={is} /></ins></dd></div>)}</dl>
          <Button onPress={() => { look(approval); write(null); setData(null); decide.reset() }}>Review new arguments</Button>
        </section>
      )}
      <SteeringPassages findings={steeredFindings(seen)} />
      <HoldAdvice approval={seen} />
      {details && <section aria-label="Details"><Fields value={details} links={!approval.tool} /></section>}
      {seen.schema && <ApprovalForm key={seen.argumentsHash} ref={form} schema={seen.schema} values={open ? values : (approval.arguments as Arguments)} onChange={open && !voted ? setData : undefined} />}

      {reasons(approval).length > 0 && <section>
        <h3>Why approval is required</h3>
        <ul className={css.why}>{reasons(approval).map((rule) => <li key={rule}>{rule}</li>)}</ul>
        {rules.length > 0 && <p className={css.rules}>{rules.length === 1 ? 'Rule' : 'Rules'}: {rules.join(', ')}</p>}
      </section>}

      {(!!approval.relatedActions?.length || hiddenActions) && <section>
        <h3>Related actions</h3>
        {hiddenActions && <p className={css.changed}>{hiddenActions}</p>}
        {!!approval.relatedActions?.length && <ActionTable label="Related actions" actions={approval.relatedActions} empty="" />}
      </section>}
      {approval.relatedActionsUnavailable && <p className={css.changed}>The related actions could not be read. Reload the page before you decide.</p>}

      <section className={css.decide}>
        {!open || voted ? <p className={css.done} data-no={(approval.status !== 'approved' || suspended || failed) && !open ? true : undefined} role="status">{failed ? <Warning size={18} aria-hidden /> : open || approval.status === 'approved' ? <Check size={18} aria-hidden /> : <Stop size={18} aria-hidden />}<span>{describeOutcome(approval, run?.status)}{(suspended || failed) && <> <Link to="/runs/$id" params={{ id: approval.run }}>Open the {failed ? 'failed' : 'paused'} run</Link></>}</span></p> : (
          <>
            {!words && <h3>What happens next</h3>}
            {suspended && <p className={css.changed}>The run is paused. Your decision is recorded now, and the run acts on it when it is resumed.</p>}
            {!words && <DecisionRoutes routes={[
              { name: 'approve', stops: [...(edited.length > 0 && votes(approval).length > 0 ? ['The other approvers are asked again'] : []), ...(approval.tool ? [callEffects(approval).approve] : approval.preview ? [] : ['The request is approved']), ...after].slice(0, 4), control: <Button look="main" isDisabled={decide.isPending || faulty.length > 0 || moved.length > 0 || (unrepaired && edited.length === 0)} onPress={() => send('approve')}>Approve</Button> },
              { name: 'reject', end: !!approval.tool, stops: approval.tool ? [callEffects(approval).reject, describeReasonReader(approval)] : toStops(approval.preview?.ifRejected ?? 'The workflow handles the rejection').slice(0, 4), control: <Button look="stop" isDisabled={decide.isPending} onPress={() => send('reject')}>Reject</Button> },
            ]} />}
            {repeatable && <label className={dialog.check}>
              <input type="checkbox" checked={repeats} onChange={() => setRepeats(!repeats)} />
              <span>Also approve repeats of this call in this thread for 24 hours{Object.hasOwn(approval.details ?? {}, 'repeatSubjects') && ', and other calls that taint tracking holds for the same host, file or command'}</span>
            </label>}
            <TextField className={css.reason!} value={reason} onChange={setReason}>
              <Label>{words ? 'Your answer' : 'Reason'} <span data-asked={asked && reason.trim() === '' ? true : undefined}>{asked && !words ? 'enter a reason to continue' : approval.terms?.reasonRequired ? 'required' : 'required to reject'}</span></Label><Input ref={field} />
            </TextField>
            {words && <p><Button look="main" isDisabled={decide.isPending} onPress={() => send('approve')}>Send answer</Button></p>}
            {decide.error && <p role="alert" className={css.refused}>{moved.length > 0 ? 'Your decision was not recorded, because the arguments have changed.' : decide.error instanceof ApiError ? describeRefusal(decide.error) : 'The gateway did not respond. Try again.'}</p>}
          </>
        )}
        {failed && run.error?.detail && <p className={css.failure}>{run.error.detail}</p>}
      </section>

      <footer>
        <p className="quiet">{open ? until(approval) : 'The decision and its arguments are recorded in the run history.'}</p>
        {approval.local && may('model-call:read') && <ConversationLink approval={approval} />}
        {run && <ButtonLink look="quiet" href={`/runs/${approval.run}`}>View run</ButtonLink>}
        {open && !voted && <>
          {approval.terms?.delegable !== false && <Delegate approval={approval} />}
          {isGrantable(approval) && may('admin:grant:write') && <StandingGrant approval={approval} />}
        </>}
      </footer>
    </article>
  )
}

/** Links to the last model call that the run began before it requested the approval. */
function ConversationLink({ approval: { run, requestedAt } }: { approval: Approval }) {
  const calls = read('/v1/model-calls', { query: { run, to: requestedAt, limit: 1 } })
  const call = useQuery({ ...calls, retry: false }).data?.items[0]
  return call ? <ButtonLink look="quiet" href={`/calls/${encodeURIComponent(call.id)}`}>View messages</ButtonLink> : null
}

function until({ expires, escalate, escalated }: Approval): string {
  const open = expires ? `Open until ${moment(expires)}.` : 'The request does not expire.'
  const later = escalate[escalated]
  return later?.at ? `${open} From ${moment(later.at)}, ${formatApprovers(later.to ?? [])} can also decide.` : open
}
