import { useMutation } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useEffect, useRef, useState, type ReactNode } from 'react'
import { Input, Label, TextField } from 'react-aria-components'
import { ApiError, type Schemas } from '../api/gateway'
import dialog from '../forms/Forms.module.css'
import { SteeringPassages } from '../incidents/SteeringPassages'
import { Button } from '../ui/Button'
import { DecisionRoutes } from '../ui/DecisionRoutes'
import { InvisibleCharacterWarning } from '../ui/ExactText'
import { Check, Note, Stop, Warning } from '../ui/icons'
import { withVisibleCodes } from '../ui/invisible'
import { describeRule, plainWords } from '../ui/plainWords'
import { moment } from '../ui/time'
import { Fields, Value } from '../ui/Value'
import { heading, formatApprovers, joinWords } from '../workflow/names'
import { ActionTable, describeHiddenActions } from './ActionTable'
import { ApprovalData, editableFields, isReadable } from './ApprovalData'
import { ApprovalItems } from './ApprovalItems'
import css from './ApprovalsPage.module.css'
import { CallArguments } from './CallArguments'
import { ChangedFacts } from './ChangedFacts'
import {
  toStops,
  callEffects,
  changes,
  explainBarredEditor,
  explainNoEdits,
  heldModelContent,
  holdingRules,
  mayHideContent,
  otherDetails,
  name,
  reasons,
  describeOutcome,
  describeReasonReader,
  describeRequest,
  parseArgument,
  requestDetails,
  steeredFindings,
  votes,
  type Approval,
  type Arguments,
} from './decision'
import { EarlierCalls } from './EarlierCalls'
import { EarlierDecisions } from './EarlierDecisions'
import { FolderChoice } from './FolderChoice'
import { HoldAdvice } from './HoldAdvice'
import { LocalCallArguments } from './LocalCallArguments'
import { PlanDifferences } from './PlanDifferences'
import { placeRefusal } from './refusal'
import { useItemAnswers } from './useItemAnswers'

interface Props {
  approval: Approval
  /** Sends the decision, and returns the approval as it is afterwards. */
  submit: (decision: Schemas['Decision']) => Promise<Approval>
  /** What only a user who has signed in can see and do. */
  session?: {
    run?: Pick<Schemas['Run'], 'status' | 'error'>
    /** Describes the part of the run's history that a restore has lost. */
    loss?: string | null
    nextSteps: string[]
    actions: (canDecide: boolean) => ReactNode
    /** Leads to the next request once this one needs no decision. */
    next: ReactNode
  }
}

const FIRST_INVALID = '[aria-invalid=true], [data-refused] :is(input, textarea, select)'

/** Shows a request and takes a decision on it, in the console and behind a personal link. It reads nothing from the gateway. */
export function ApprovalForm({ approval, submit, session }: Props) {
  const { run, loss, nextSteps: steps = [] } = session ?? {}
  /** The request as the user reviewed it. The decision answers only this one. */
  const [seen, look] = useState(approval)
  const [draft, write] = useState<Record<string, string> | null>(approval.editable?.length ? {} : null)
  const [data, setData] = useState<Arguments | null>(null)
  const article = useRef<HTMLElement>(null)
  const form = useRef<HTMLFormElement>(null)
  const [reason, setReason] = useState('')
  const [asked, ask] = useState(false)
  const [repeats, setRepeats] = useState(false)
  const [folder, setFolder] = useState('')
  const items = useItemAnswers(approval)
  const field = useRef<HTMLInputElement>(null)
  const suspended = run?.status === 'suspended'
  const failed = approval.status === 'approved' && run?.status === 'faulted'

  const given = (seen.arguments ?? {}) as Arguments
  // A repair can add an argument or change its type, so it edits all arguments as one JSON object.
  const repairs = requestDetails(approval).argumentErrors !== undefined
  const omitted = (approval.editable ?? []).filter((key) => !Object.hasOwn(given, key))
  const editable: Arguments = repairs
    ? { arguments: given }
    : { ...given, ...Object.fromEntries(omitted.map((key) => [key, undefined])) }
  const parsed: Arguments = Object.fromEntries(
    Object.entries(editable)
      .map(([key, value]) => [
        key,
        draft?.[key] === undefined || (value === undefined && draft[key] === '')
          ? value
          : parseArgument(value, draft[key]),
      ])
      .filter(([key, value]) => value !== undefined || !omitted.includes(key as string)),
  )
  const faulty = Object.keys(parsed).filter((key) => parsed[key] === undefined && editable[key] !== undefined)
  const values = repairs ? ((parsed.arguments ?? given) as Arguments) : (data ?? parsed)
  const edited = changes(given, values)
  const repeatable = session && edited.length === 0 && Object.hasOwn(approval.details ?? {}, 'repeatKey')
  const moved =
    approval.argumentsHash === seen.argumentsHash ? [] : changes(given, (approval.arguments ?? {}) as Arguments)
  const replaced = approval.request !== seen.request || approval.requestedAt !== seen.requestedAt

  const decide = useMutation({
    mutationFn: ({
      decision,
      sent,
      earlierCall,
    }: {
      decision: 'approve' | 'reject'
      sent: Arguments
      earlierCall?: number
    }) =>
      submit({
        decision,
        requestedAt: seen.requestedAt,
        ...(seen.request && { request: seen.request }),
        ...(earlierCall && { earlierCall }),
        ...items.toDecision(decision),
        ...(reason.trim() && { reason: reason.trim() }),
        ...(seen.argumentsHash && { argumentsHash: seen.argumentsHash }),
        ...(decision === 'approve' && edited.length > 0 && { arguments: sent as never }),
        ...(decision === 'approve' && repeatable && repeats && { repeats }),
        ...(decision === 'approve' && repeatable && folder !== '' && { folder }),
      }),
    onSuccess: (after) => {
      look(after)
      write(null)
      setData(null)
    },
  })
  function send(decision: 'approve' | 'reject', earlierCall?: number) {
    if (decision === 'approve' && (!isReadable(form.current) || items.askForMissing())) return
    const needed = (decision === 'reject' && !earlierCall && !items.areExplained) || approval.terms?.reasonRequired
    if (!needed || reason.trim() !== '')
      return decide.mutate({ decision, sent: values, ...(earlierCall && { earlierCall }) })
    ask(true)
    field.current?.focus()
  }

  const names = (!repairs && approval.editable) || Object.keys(editable)
  const labels = new Map(
    seen.schema
      ? editableFields(seen.schema).map(([key, { title }]) => [key, title ?? heading(key)])
      : (repairs ? Object.keys(values) : names).filter(() => draft).map((key) => [key, heading(key)]),
  )
  const refusal =
    decide.error instanceof ApiError && decide.variables
      ? placeRefusal(decide.error.problem, decide.variables.sent, values, labels)
      : undefined
  // A repair has one control for all arguments.
  const errors =
    repairs && refusal?.fields.size ? new Map([['arguments', [...refusal.fields.values()].join(' ')]]) : refusal?.fields
  const failure =
    moved.length > 0
      ? 'Your decision was not recorded, because the arguments have changed.'
      : replaced
        ? 'Your decision was not recorded, because the call has made a new request.'
        : refusal
          ? refusal.summary
          : 'The gateway did not respond. Try again.'
  // On a phone, the refused field is far above the button that was pressed.
  useEffect(() => {
    if (decide.error) article.current?.querySelector<HTMLElement>(FIRST_INVALID)?.focus()
  }, [decide.error])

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
  const noEdits = explainNoEdits(approval)
  const barredEditor = explainBarredEditor(approval)
  const hiddenActions = describeHiddenActions(approval.hiddenRelatedActions)
  const after = approval.local
    ? ['The client executes it, if it still waits or asks again']
    : !approval.tool && approval.preview
      ? toStops(approval.preview.ifApproved)
      : steps.length > 0
        ? steps
        : ['The run continues']
  const detailsSection = details && (
    <section aria-label="Details">
      <Fields value={details} whole links={!approval.tool} />
      <InvisibleCharacterWarning value={details} repeat />
    </section>
  )
  return (
    <article ref={article} className={css.question}>
      <header>
        <h2>{approval.title}</h2>
        <p>{describeRequest(approval)}</p>
      </header>

      {((suspended && loss) || (open && approval.predatesRestore)) && (
        <section className={css.moved} role="alert">
          <h3>
            <Warning size={16} aria-hidden />
            This request may have been decided before
          </h3>
          <p>
            {loss || 'The database was restored, and later decisions were lost. Ask the other approvers.'} Check in the
            external systems which calls took effect before you decide.
          </p>
        </section>
      )}
      {open && approval.requesterKeyRevokedAt && (
        <section className={css.moved} role="alert">
          <h3>
            <Warning size={16} aria-hidden />A key of the requester has been revoked
          </h3>
          <p>
            A key of {name(approval.requestedBy)} was revoked after this run began (
            {moment(approval.requesterKeyRevokedAt)}). This request may have been made with it.
          </p>
        </section>
      )}
      {open && mayHideContent(approval) && (
        <section className={css.moved} role="alert">
          <h3>
            <Warning size={16} aria-hidden />A masked value may hide more than a credential
          </h3>
          <p>
            It may contain a further parameter or command, which you would approve too. If you cannot rule that out,
            reject the request.
          </p>
        </section>
      )}
      {userRequest && (
        <section>
          <h3>{userRequestUntrusted ? 'The request to the agent' : 'The user’s request'}</h3>
          <blockquote className={css.request}>{withVisibleCodes(userRequest)}</blockquote>
          {userRequestUntrusted && (
            <p className={css.doubt}>
              <Warning size={15} aria-hidden />
              An event, a tool or another agent wrote a part of this text.
            </p>
          )}
        </section>
      )}
      <ChangedFacts approval={approval} />
      <EarlierDecisions approval={approval} />
      {open && barredEditor && <p className={css.changed}>{barredEditor}</p>}
      {unrepaired && open && (
        <p className={css.changed}>
          The requested arguments do not fit the tool’s schema ({argumentErrors}). Edit them before you approve, or
          reject the call.
        </p>
      )}
      {/* Facts precede the arguments, whose length the caller chooses. */}
      {approval.tool && detailsSection}
      {approval.tool && (
        <section aria-label="Arguments">
          <h3>
            {open ? 'Planned call' : 'Call'}: {approval.tool}
          </h3>
          {approval.local && !draft ? (
            <LocalCallArguments approval={seen} />
          ) : open && draft ? (
            <CallArguments approval={seen} values={editable} edit={{ names, draft, faulty, errors, write }} />
          ) : (
            <CallArguments approval={seen} values={open ? given : ((approval.arguments ?? {}) as Arguments)} />
          )}
          {(draft || !approval.local) && <InvisibleCharacterWarning value={values} repeat />}
          {open && !voted && !model && !fixedArguments && approval.editable?.length !== 0 && (
            <Button look="quiet" onPress={() => write(draft ? null : {})}>
              <Note size={16} />
              {draft ? 'Discard edits' : 'Edit arguments'}
            </Button>
          )}
          {open && !voted && noEdits && <p className="quiet">{noEdits}</p>}
          {edited.length > 0 && faulty.length === 0 && (
            <p className={css.changed}>
              You have edited the arguments.{' '}
              {votes(approval).length > 0 &&
                `${joinWords(votes(approval).map(({ by }) => name(by)))} must approve again, because the earlier approval covered the old arguments.`}
              {!!approval.terms?.granted?.length &&
                ' This voids the call’s earlier approval. If its rule still applies, it asks again, and the safe defaults then require another approver than you.'}
            </p>
          )}
        </section>
      )}
      <EarlierCalls
        approval={approval}
        onUse={session && open && !voted && !decide.isPending ? (call) => send('reject', call) : undefined}
      />
      <PlanDifferences approval={seen} />
      {(moved.length > 0 || replaced) && open && (
        <section className={css.moved} role="alert">
          <h3>
            <Warning size={16} aria-hidden />
            {moved.length > 0
              ? 'The arguments changed while you were reviewing them'
              : 'The call has made a new request'}
          </h3>
          <dl>
            {moved.map(({ name: key, was, is }) => (
              <div key={key}>
                <dt>{heading(key)}</dt>
                <dd>
                  <del>
                    <Value value={was} />
                  </del>{' '}
                  <ins>
                    <Value value={is} />
                  </ins>
                </dd>
              </div>
            ))}
          </dl>
          <Button
            onPress={() => {
              // The user's own edits stay on top of the new values.
              look(approval)
              setData(
                data && {
                  ...(approval.arguments as Arguments),
                  ...Object.fromEntries(edited.map((it) => [it.name, it.is])),
                },
              )
              decide.reset()
            }}
          >
            {moved.length > 0 ? 'Review new arguments' : 'Review the new request'}
          </Button>
        </section>
      )}
      <SteeringPassages findings={steeredFindings(seen)} searchable={!!session} />
      <HoldAdvice approval={seen} />
      {!approval.tool && detailsSection}
      <ApprovalItems approval={approval} state={items} canAnswer={open && !voted} />
      {seen.schema && (
        <ApprovalData
          key={seen.argumentsHash}
          ref={form}
          schema={seen.schema}
          values={open ? values : (approval.arguments as Arguments)}
          errors={errors}
          onChange={open && !voted ? setData : undefined}
        />
      )}

      {reasons(approval).length > 0 && (
        <section>
          <h3>Why approval is required</h3>
          <ul className={css.why}>
            {reasons(approval).map((rule) => (
              <li key={rule}>{rule}</li>
            ))}
          </ul>
          {rules.length > 0 && (
            <p className={css.rules}>
              {rules.length === 1 ? 'Rule' : 'Rules'}: {rules.map(describeRule).join('. ')}
            </p>
          )}
        </section>
      )}

      {(!!approval.relatedActions?.length || hiddenActions) && (
        <section>
          <h3>Related actions</h3>
          {hiddenActions && <p className={css.changed}>{hiddenActions}</p>}
          {!!approval.relatedActions?.length && (
            <ActionTable label="Related actions" actions={approval.relatedActions} empty="" />
          )}
        </section>
      )}
      {approval.relatedActionsUnavailable && (
        <p className={css.changed}>The related actions could not be read. Reload the page before you decide.</p>
      )}

      <section className={css.decide}>
        {!open || voted ? (
          <p
            className={css.done}
            data-no={(approval.status !== 'approved' || suspended || failed) && !open ? true : undefined}
            role="status"
          >
            {failed ? (
              <Warning size={18} aria-hidden />
            ) : open || approval.status === 'approved' ? (
              <Check size={18} aria-hidden />
            ) : (
              <Stop size={18} aria-hidden />
            )}
            <span>
              {describeOutcome(approval, run?.status)}
              {(suspended || failed) && (
                <>
                  {' '}
                  <Link to="/runs/$id" params={{ id: approval.run }}>
                    Open the {failed ? 'failed' : 'paused'} run
                  </Link>
                </>
              )}
            </span>
          </p>
        ) : (
          <>
            {!words && <h3>What happens next</h3>}
            {suspended && (
              <p className={css.changed}>
                The run is paused. Your decision is recorded now, and the run acts on it when it is resumed.
              </p>
            )}
            {!words && (
              <DecisionRoutes
                routes={[
                  {
                    name: 'approve',
                    stops: [
                      ...(edited.length > 0 && votes(approval).length > 0
                        ? ['The other approvers are asked again']
                        : votes(approval).length + 1 < approval.quorum
                          ? ['Further approvers must agree']
                          : []),
                      ...(approval.tool
                        ? [callEffects(approval).approve]
                        : approval.preview
                          ? []
                          : ['The request is approved']),
                      ...after,
                    ].slice(0, 4),
                    control: (
                      <Button
                        data-shortcut="approve"
                        look="main"
                        isDisabled={
                          decide.isPending ||
                          items.rejected > 0 ||
                          faulty.length > 0 ||
                          moved.length > 0 ||
                          (unrepaired && edited.length === 0)
                        }
                        onPress={() => send('approve')}
                      >
                        Approve
                      </Button>
                    ),
                  },
                  {
                    name: 'reject',
                    end: !!approval.tool,
                    stops: approval.tool
                      ? [callEffects(approval).reject, describeReasonReader(approval)]
                      : toStops(approval.preview?.ifRejected ?? 'The workflow handles the rejection').slice(0, 4),
                    control: (
                      <Button look="stop" isDisabled={decide.isPending} onPress={() => send('reject')}>
                        Reject
                      </Button>
                    ),
                  },
                ]}
              />
            )}
            {repeatable && (
              <label className={dialog.check}>
                <input type="checkbox" checked={repeats} onChange={() => setRepeats(!repeats)} />
                <span>
                  Also approve repeats of this call in this thread for 24 hours
                  {Object.hasOwn(approval.details ?? {}, 'repeatSubjects') &&
                    ', and other calls that taint tracking holds for the same host, file or command'}
                </span>
              </label>
            )}
            {repeatable && <FolderChoice details={approval.details} value={folder} onChange={setFolder} />}
            <TextField className={css.reason!} value={reason} onChange={setReason}>
              <Label>
                {words ? 'Your answer' : 'Reason'}{' '}
                <span data-asked={asked && reason.trim() === '' ? true : undefined}>
                  {asked && !words
                    ? 'enter a reason to continue'
                    : approval.terms?.reasonRequired
                      ? 'required'
                      : items.areExplained
                        ? 'optional'
                        : 'required to reject'}
                </span>
              </Label>
              <Input ref={field} data-shortcut="reason" />
            </TextField>
            {words && (
              <p>
                <Button look="main" isDisabled={decide.isPending} onPress={() => send('approve')}>
                  Send answer
                </Button>
              </p>
            )}
            {decide.error && failure && (
              <p role="alert" className={css.refused}>
                {failure}
              </p>
            )}
          </>
        )}
        {failed && run.error?.detail && <p className={css.failure}>{plainWords(run.error.detail)}</p>}
        {(!open || voted) && session?.next}
      </section>

      <footer>
        <p className="quiet">
          {open ? until(approval) : 'The decision and its arguments are recorded in the run history.'}
        </p>
        {session?.actions(open && !voted)}
      </footer>
    </article>
  )
}

function until({ expires, escalate, escalated }: Approval): string {
  const open = expires ? `Open until ${moment(expires)}.` : 'The request does not expire.'
  const later = escalate[escalated]
  return later?.at ? `${open} From ${moment(later.at)}, ${formatApprovers(later.to ?? [])} can also decide.` : open
}
