import { useQuery, useQueryClient, useSuspenseQuery } from '@tanstack/react-query'
import { Link, Navigate, useNavigate, useParams } from '@tanstack/react-router'
import { Suspense, useEffect, useRef, useState, type ReactNode } from 'react'
import { Link as AriaLink } from 'react-aria-components'
import { parseVerbatimJson } from '../api/exactJson'
import { gateway, unwrap, read, type Schemas } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { definition, diagnosis, formatTotal, myApprovals } from '../api/reads'
import { useViewer } from '../api/viewer'
import { GrantList } from '../inbox/GrantList'
import css from '../inbox/Inbox.module.css'
import { InboxList } from '../inbox/InboxList'
import { useInbox } from '../inbox/useInbox'
import { focusOn, useShortcuts } from '../inbox/useShortcuts'
import { describeLoss } from '../run/loss'
import { Button, ButtonLink } from '../ui/Button'
import { Page } from '../ui/Shell'
import { useListAddress } from '../ui/useListRows'
import { isGrantable, next, type Approval } from './decision'
import { Delegate, StandingGrant } from './ApprovalDialogs'
import { ApprovalForm } from './ApprovalForm'
import { AWAITING_APPROVAL } from './statusFilter'

/** Lists are eventually consistent, so they are refetched this many milliseconds after a decision. */
const LIST_REFRESH_DELAY_MS = 1_500

export default function ApprovalsPage() {
  const chosen = (useParams({ strict: false }) as { id?: string }).id
  const { run, view } = useListAddress().values
  const waiting = useSuspenseQuery({ ...myApprovals, refetchInterval: 10_000 }).data
  const viewer = useViewer()
  const may = usePermissions()
  const seesAllGrants = may('grant:read') && (viewer.separation !== 'teams' || viewer.administrator || viewer.auditor)
  const tab = (to: string | undefined, label: string) => <AriaLink href={to ? `/approvals?view=${to}` : '/approvals'} aria-current={view === to ? 'page' : undefined}>{label}</AriaLink>
  return (
    <Page>
      <div className={css.inbox} data-chosen={chosen || run ? true : undefined}>
        <header className={css.head}>
          <h1>Approvals</h1>
          <nav aria-label="Lists of approvals">
            {tab(undefined, `Waiting (${formatTotal(waiting)})`)}
            {tab('decided', 'Your decisions')}
            {(seesAllGrants || may('approval:decide')) && tab('grants', 'Grants')}
          </nav>
          <Link to="/approvals" search={((before: object) => ({ ...before, run: undefined })) as never} className={css.back}>Back to the list{!view && ` (${formatTotal(waiting)})`}</Link>
        </header>
        {view === 'grants' ? <GrantList seesAll={seesAllGrants} /> : <Requests key={view} chosen={chosen} isHistory={view === 'decided'} />}
      </div>
    </Page>
  )
}

function Requests({ chosen, isHistory }: { chosen: string | undefined; isHistory: boolean }) {
  const address = useListAddress()
  const { run, q } = address.values
  const inbox = useInbox(isHistory, address.values, chosen)
  const id = run ? chosen : inbox.id
  const may = usePermissions()
  const navigate = useNavigate()
  const open = (approval?: Approval) => approval && void navigate({ to: '/approvals/$id', params: { id: approval.id }, search: true })
  const request = useRef<HTMLDivElement>(null)
  /** Returns the request that the user means: the one with the focus, or else the open one unless a search excludes it. */
  const findMeant = () => {
    const focused = document.activeElement as HTMLElement | null
    if (focused?.dataset.approval) return focused.dataset.approval
    return !q || request.current?.contains(focused) || inbox.items.some((it) => it.id === id) ? id : inbox.items[0]?.id
  }
  // Another request is only opened, so that the user sees it before a key can decide it.
  const focusInRequest = (selector: string) => () => {
    const meant = findMeant()
    if (meant === id) focusOn(selector)()
    else open(inbox.items.find((it) => it.id === meant))
  }
  useShortcuts({
    j: () => open(inbox.next),
    k: () => open(inbox.previous),
    a: focusInRequest('[data-shortcut=approve]'),
    r: focusInRequest('[data-shortcut=reason]'),
    '/': focusOn('main input[type=search]'),
  })
  // A screen reader begins with the request, and a second Enter cannot reach a button of it.
  useEffect(() => { if (chosen) request.current?.focus({ preventScroll: true }) }, [chosen])
  const offerNext = (isDecidedHere: boolean) => !isHistory && inbox.next && <NextRequest takesFocus={isDecidedHere} onPress={() => open(inbox.next)} />
  return (
    <div className={css.pair}>
      <nav aria-label={isHistory ? 'Decided approvals' : 'Pending approvals'} className={css.side}>
        <InboxList inbox={inbox} isHistory={isHistory} address={address} />
        {may('run:read') && <p className={css.note}><Link to="/runs" search={AWAITING_APPROVAL as never}>List runs awaiting approval</Link></p>}
        {inbox.items.length > 0 && <p className={css.keys}><kbd>j</kbd> <kbd>k</kbd> next and previous, <kbd>/</kbd> search,<br /><kbd>a</kbd> go to Approve, <kbd>r</kbd> go to Reason</p>}
      </nav>
      <div ref={request} tabIndex={-1} className={css.request}>
        <Suspense key={id} fallback={<p className={css.note}>Loading …</p>}>
          {id && <ApprovalDetails id={id} onDecided={inbox.markDecided} offerNext={offerNext} />}
          {!id && run && <NewestApproval run={run} />}
        </Suspense>
      </div>
    </div>
  )
}

/** Takes the focus that the pressed button of a decision has left behind. */
function NextRequest({ takesFocus, onPress }: { takesFocus: boolean; onPress: () => void }) {
  const place = useRef<HTMLParagraphElement>(null)
  useEffect(() => {
    if (!takesFocus || document.activeElement?.matches('input')) return
    place.current?.querySelector('button')?.focus({ preventScroll: true })
    // The browser would leave the button behind a phone's navigation bar.
    place.current?.scrollIntoView({ block: 'nearest' })
  }, [takesFocus])
  return <p ref={place} className={css.next}><Button look="main" onPress={onPress}>Next request</Button></p>
}

/** Leads to a run's newest approval. A workflow can link here before it has requested one. */
function NewestApproval({ run }: { run: string }) {
  const newest = useSuspenseQuery({ ...read('/v1/approvals', { query: { run, limit: 1 } }), refetchInterval: 3_000, gcTime: 0 }).data.items[0]
  const isReadable = useQuery({ ...read('/v1/runs/{id}', { path: { id: run } }), enabled: !newest, retry: false }).isSuccess
  return newest
    ? <Navigate to="/approvals/$id" params={{ id: newest.id }} replace />
    : <p className={css.note}>This run has requested no approval, or only its approvers and its team can see it. {isReadable && <Link to="/runs/$id" params={{ id: run }}>View run</Link>}</p>
}

/** The gateway reads a closed request from its lists, in which it stays open for a moment. */
const lagsBehind = (fetched: Approval, answer: Approval) =>
  fetched.status === 'open' && answer.status !== 'open' && (fetched.request ?? 1) <= (answer.request ?? 1) && Date.parse(fetched.requestedAt) <= Date.parse(answer.requestedAt)

interface DetailsProps { id: string; onDecided: (approval: Approval) => void; offerNext: (isDecidedHere: boolean) => ReactNode }

function ApprovalDetails({ id, onDecided, offerNext }: DetailsProps) {
  const [answer, setAnswer] = useState<Approval>()
  const question = read('/v1/approvals/{id}', { path: { id } })
  const fetched = useSuspenseQuery({ ...question, refetchInterval: 10_000 }).data
  const approval = answer && lagsBehind(fetched, answer) ? answer : fetched
  const cache = useQueryClient()
  const may = usePermissions()
  const run = useQuery({ ...read('/v1/runs/{id}', { path: { id: approval.run } }), refetchInterval: ({ state }) => ['suspended', 'running'].includes(state.data?.status ?? '') && 10_000 }).data
  const workflow = useQuery({ ...definition(run?.workflow ?? { namespace: '', name: '', version: '' }), enabled: !!run }).data?.definition
  const suspended = run?.status === 'suspended'
  const loss = describeLoss(useQuery({ ...diagnosis(approval.run), enabled: suspended }).data)

  async function submit(body: Schemas['Decision']): Promise<Approval> {
    try {
      const after = parseVerbatimJson(await unwrap(gateway.POST('/v1/approvals/{id}/decisions', { params: { path: { id } }, body, parseAs: 'text' }))) as Approval
      cache.setQueryData(question.queryKey, after)
      onDecided(approval)
      setAnswer(after)
      return after
    } catch (refusal) {
      // The request may have changed, which the form then shows.
      await cache.invalidateQueries()
      throw refusal
    } finally {
      setTimeout(() => void cache.invalidateQueries(), LIST_REFRESH_DELAY_MS)
    }
  }
  const actions = (canDecide: boolean) => <>
    {approval.local && may('model-call:read') && <ConversationLink approval={approval} />}
    {run && <ButtonLink look="quiet" href={`/runs/${approval.run}`}>View run</ButtonLink>}
    {canDecide && <>
      {approval.terms?.delegable !== false && <Delegate approval={approval} />}
      {isGrantable(approval) && may('admin:grant:write') && <StandingGrant approval={approval} />}
    </>}
  </>
  return <ApprovalForm approval={approval} submit={submit} session={{ run, loss, nextSteps: next(workflow, approval.task), actions, next: offerNext(!!answer) }} />
}

/** Links to the last model call that the run began before it requested the approval. */
function ConversationLink({ approval: { run, requestedAt } }: { approval: Approval }) {
  const calls = read('/v1/model-calls', { query: { run, to: requestedAt, limit: 1 } })
  const call = useQuery({ ...calls, retry: false }).data?.items[0]
  return call ? <ButtonLink look="quiet" href={`/calls/${encodeURIComponent(call.id)}`}>View messages</ButtonLink> : null
}
