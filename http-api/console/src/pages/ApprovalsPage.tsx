import { useQuery, useQueryClient, useSuspenseQuery } from '@tanstack/react-query'
import { Link, Navigate, useParams, useSearch } from '@tanstack/react-router'
import { parseVerbatimJson } from '../api/exactJson'
import { gateway, unwrap, read, type Schemas } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { definition, diagnosis, myApprovals } from '../api/reads'
import { describeLoss } from '../run/loss'
import { ButtonLink } from '../ui/Button'
import { withVisibleCodes } from '../ui/invisible'
import { useNow } from '../ui/now'
import { Page } from '../ui/Shell'
import { span } from '../ui/time'
import css from './ApprovalsPage.module.css'
import { isGrantable, listedTitle, summarizeArguments, name, next, requestDetails, type Approval } from './decision'
import { Delegate, StandingGrant } from './ApprovalDialogs'
import { ApprovalForm } from './ApprovalForm'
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
                  <b>{listedTitle(each)}</b>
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
  const isReadable = useQuery({ ...read('/v1/runs/{id}', { path: { id: run } }), enabled: !newest, retry: false }).isSuccess
  return newest
    ? <Navigate to="/approvals/$id" params={{ id: newest.id }} replace />
    : <p className={css.none}>This run has requested no approval, or only its approvers and its team can see it. {isReadable && <Link to="/runs/$id" params={{ id: run }}>View run</Link>}</p>
}

function ApprovalDetails({ id }: { id: string }) {
  const question = read('/v1/approvals/{id}', { path: { id } })
  const approval = useSuspenseQuery({ ...question, refetchInterval: 10_000 }).data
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
  return <ApprovalForm approval={approval} submit={submit} session={{ run, loss, nextSteps: next(workflow, approval.task), actions }} />
}

/** Links to the last model call that the run began before it requested the approval. */
function ConversationLink({ approval: { run, requestedAt } }: { approval: Approval }) {
  const calls = read('/v1/model-calls', { query: { run, to: requestedAt, limit: 1 } })
  const call = useQuery({ ...calls, retry: false }).data?.items[0]
  return call ? <ButtonLink look="quiet" href={`/calls/${encodeURIComponent(call.id)}`}>View messages</ButtonLink> : null
}
