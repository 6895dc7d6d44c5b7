import { useQuery, useSuspenseQueries } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { GetStarted } from '../account/GetStarted'
import { read } from '../api/gateway'
import { allows } from '../api/grants'
import { formatTotal, myApprovals, summary, type Summary } from '../api/reads'
import { useViewer } from '../api/viewer'
import { useAwaitsConnection, WaitingRuns } from '../connections/WaitingRuns'
import { mayOpenConversation } from '../calls/access'
import { OpenProblems, RunsToRepair } from '../problems/ProblemList'
import { useOpenProblems, useOtherUnfinished } from '../problems/queries'
import { SetupPrompt } from '../setup/SetupPrompt'
import { isSkipped, SETUP_PERMISSIONS } from '../setup/useInventory'
import { StatusBadge } from '../ui/StatusBadge'
import { ButtonLink } from '../ui/Button'
import { useNow } from '../ui/now'
import { countOf } from '../ui/quantities'
import { RunLine } from '../ui/RunLine'
import { about, isJobId, stateOf } from '../ui/runs'
import { Page } from '../ui/Shell'
import { span } from '../ui/time'
import { LowBudgets } from '../usage/LowBudgets'
import { SpendingSummary } from '../usage/SpendingSummary'
import { heading } from '../workflow/names'
import { AffectedRuns, useAffectedRuns } from './AffectedRuns'
import { listedTitle, summarizeArguments, reasons, describeRequest } from './decision'
import css from './HomePage.module.css'
import { RecentCalls, recentCalls, Spending, useToday } from './Spending'
import { UnsafeStates, useUnsafeStates } from './UnsafeStates'

const SOON = 3_600_000
const NUMBERS = ['No', 'One', 'Two', 'Three', 'Four', 'Five', 'Six', 'Seven', 'Eight', 'Nine', 'Ten']
const number = (count: number) => NUMBERS[count] ?? count.toLocaleString('en')

export default function HomePage() {
  const counts = useQuery(summary).data
  const viewer = useViewer()
  const may = (permission: string) => allows(viewer.permissions, permission)
  // Everybody may open this page, so a list that the user may not read is empty.
  const ifAllowed = <T extends object>(permission: string, query: T): T =>
    (may(permission) ? query : { ...query, queryKey: ['forbidden', query], queryFn: () => ({ items: [] }) })
  const [approvals, running, waiting] = useSuspenseQueries({ queries: [
    ifAllowed('approval:read', myApprovals),
    ifAllowed('run:read', read('/v1/runs', { query: { status: 'running', limit: 6 } })),
    ifAllowed('run:read', read('/v1/runs', { query: { status: 'waiting', limit: 50 } })),
  ] })
  const now = useNow()
  const questions = approvals.data.items
  const doubts = (counts?.unknownOutcomes ?? 0) > 0
  // Lists hide standalone tool calls by default, but their unknown outcomes must also be resolved.
  const lost = useQuery({ ...read('/v1/runs', { query: { waitingFor: 'outcome', hidden: true, limit: 3 } }), enabled: doubts }).data?.items ?? []
  const order = ['unknown', 'running', 'asks', 'waits']
  const lines = [...running.data.items, ...waiting.data.items].sort((a, b) => order.indexOf(stateOf(a)) - order.indexOf(stateOf(b))).slice(0, 7)
  const way = counts ? counts.running + counts.waiting : 0
  const isDeveloper = viewer.isPerson && !viewer.administrator && !(may('admin:usage:read') && viewer.teams.length === 0) && (viewer.teams.length > 0 || viewer.separation === 'teams' || !may('run:read'))
  const needsAttention = useAffectedRuns() || doubts || (counts?.faulted ?? 0) + (counts?.failedChats ?? 0) > 0
  const awaitsConnection = useAwaitsConnection()
  const unsafe = useUnsafeStates().data?.items
  const isOpen = !!unsafe?.length
  const isFrozen = unsafe?.some((it) => it.code === 'database_copy')
  const today = useToday()
  const latest = useQuery(recentCalls).data?.items
  // An approver needs no models, and is not told to ask for them.
  const offersModels = isDeveloper && (viewer.teams.length > 0 || questions.length === 0)
  const isNew = offersModels && latest?.length === 0
  const problems = useOpenProblems()
  const unfinished = useOtherUnfinished()
  const open = problems.unrepaired
  const pending = questions.length > 0 && `${formatTotal(approvals.data)} ${questions.length === 1 ? 'approval is' : 'approvals are'} waiting for you`
  const title = isFrozen ? 'This gateway is a frozen copy'
    : open > 0 ? `${number(open)} ${open === 1 ? 'problem is' : 'problems are'} open`
    : pending ? pending
    : needsAttention || unfinished.length > 0 ? 'Some runs need attention'
    : awaitsConnection ? 'A connection is needed'
    : problems.isLoading || problems.error ? 'Home'
    : isNew ? 'Welcome to Signalbox'
    : today?.calls ? `${countOf(today.calls, 'model call')} today` : isOpen ? 'No run needs you' : 'Nothing needs you'
  const lead = needsAttention ? counts && <Lead counts={counts} />
    : isNew && viewer.teams.length > 0 && 'To make your first call, try a model in the playground, or create a key for your coding agent or SDK.'
  return (
    <Page title={title} lead={open > 0 && pending ? <><Link to="/approvals">{pending}</Link>. {lead}</> : lead}>
      {isFrozen && <UnsafeStates />}
      <OpenProblems />
      <RunsToRepair problems={unfinished} />
      {!isSkipped() && SETUP_PERMISSIONS.every(may) && <SetupPrompt />}
      <AffectedRuns />
      <LowBudgets />
      <WaitingRuns />
      {questions.length > 0 && (
        <section className={css.mine} aria-label="Pending approvals">
          {questions.map((approval) => { const { id, expires } = approval; return (
            <Link key={id} to="/approvals/$id" params={{ id }} className={css.question}>
              <StatusBadge state="asks" word={false} />
              <span><b>{listedTitle(approval)}</b><span className={css.why}>{summarizeArguments(approval) || reasons(approval)[0] || describeRequest(approval)}</span></span>
              {expires && <span className={css.left} data-soon={Date.parse(expires) - now < SOON || undefined}>{span(Date.parse(expires) - now)} left</span>}
            </Link>
          ) })}
          {approvals.data.nextCursor && <Link to="/approvals" className={css.question}><span /><span>Show all {formatTotal(approvals.data)}</span></Link>}
        </section>
      )}
      {doubts && lost.map((line) => (
        <section key={line.id} className={css.attention}>
          <StatusBadge state="unknown" word={false} />
          <div>
            <h2>Did {isJobId(line.id) ? 'a job’s call' : `“${heading(line.waitingFor.find((hold) => hold.startsWith('outcome'))?.split('/').at(-1) ?? '')}”`} take effect?</h2>
            <p>The call belongs to “{heading(line.workflow.name)}” ({about(line)}), which started {span(now - Date.parse(line.startedAt))} ago. It is not retried until you resolve it. <Link to="/unresolved">Show all such calls.</Link></p>
          </div>
          {line.owner && viewer.separation === 'teams' && !mayOpenConversation(viewer, { caller: line.owner.principal })
            ? <p>Ask {line.owner.principal} to resolve it.</p>
            : <ButtonLink href={`/runs/${line.id}`}>Resolve</ButtonLink>}
        </section>
      ))}
      {!isFrozen && <UnsafeStates />}
      {offersModels && <GetStarted />}
      {isDeveloper && !isNew && <SpendingSummary title="Your spending" filters={{ key: viewer.principal }} budgets={{ mine: true }} />}
      {viewer.led.map((team) => <SpendingSummary key={team} title={`Spending of ${team}`} filters={{ team }} budgets={{ team }} />)}
      <div className={css.pair} data-single={isDeveloper || undefined}>
        <div className={css.stack}>
          {lines.length > 0 && (
            <section className={css.board} data-theme="dark">
              <h2>Active runs {way > lines.length && <span className="quiet">{lines.length} of {way.toLocaleString('en')}</span>}</h2>
              <ul>{lines.map((line) => <li key={line.id}><RunLine line={line} /></li>)}</ul>
            </section>
          )}
          {!isNew && <RecentCalls />}
        </div>
        {!isDeveloper && <Spending agents={counts?.spentToday ?? []} />}
      </div>
    </Page>
  )
}

function Lead({ counts: { faulted, failedChats = 0, unknownOutcomes } }: { counts: Summary }) {
  const lost = unknownOutcomes > 0 && <>{number(unknownOutcomes)} {unknownOutcomes === 1 ? 'call' : 'calls'} {unknownOutcomes === 1 ? 'has' : 'have'} an unknown outcome. </>
  const failed = faulted > 0 && <><Link to="/runs" search={{ status: 'faulted' } as never}>{number(faulted)} {faulted === 1 ? 'run has' : 'runs have'} failed</Link> since yesterday. </>
  const chats = failedChats > 0 && <><Link to="/problems">{number(failedChats)} {failedChats === 1 ? 'chat has' : 'chats have'} failed</Link> since yesterday. </>
  return <>{useAffectedRuns() && 'A database failover has affected runs. '}{lost}{failed}{chats}</>
}
