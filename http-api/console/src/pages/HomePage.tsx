import { useQuery, useSuspenseQueries, useSuspenseQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { read } from '../api/gateway'
import { allows } from '../api/grants'
import { me, myApprovals, summary, type Summary } from '../api/reads'
import { SetupPrompt } from '../setup/SetupPrompt'
import { isSkipped, SETUP_PERMISSIONS } from '../setup/useInventory'
import { StatusBadge } from '../ui/StatusBadge'
import { ButtonLink } from '../ui/Button'
import { useNow } from '../ui/now'
import { RunLine } from '../ui/RunLine'
import { stateOf } from '../ui/runs'
import { Page } from '../ui/Shell'
import { moment, span } from '../ui/time'
import { heading } from '../workflow/names'
import { AffectedRuns, useAffectedRuns } from './AffectedRuns'
import { name, summarizeArguments, reasons, describeRequest } from './decision'
import css from './HomePage.module.css'
import { RecentCalls, Spending } from './Spending'

const SOON = 3_600_000
const NUMBERS = ['No', 'One', 'Two', 'Three', 'Four', 'Five', 'Six', 'Seven', 'Eight', 'Nine', 'Ten']
const number = (count: number) => NUMBERS[count] ?? count.toLocaleString('en')

export default function HomePage() {
  const counts = useQuery(summary).data
  const { permissions } = useSuspenseQuery(me).data
  const may = (permission: string) => allows(permissions, permission)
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
  return (
    <Page title={questions.length === 0 ? 'No approvals are waiting for you' : questions.length === 1 ? 'One approval is waiting for you' : `${number(questions.length)} approvals are waiting for you`} lead={counts && <Lead counts={counts} />}>
      {!isSkipped() && SETUP_PERMISSIONS.every(may) && <SetupPrompt />}
      <AffectedRuns />
      {questions.length > 0 && (
        <section className={css.mine} aria-label="Pending approvals">
          {questions.slice(0, 8).map((approval) => { const { id, title, expires } = approval; return (
            <Link key={id} to="/approvals/$id" params={{ id }} className={css.question}>
              <StatusBadge state="asks" word={false} />
              <span><b>{title}</b><span className={css.why}>{summarizeArguments(approval) || reasons(approval)[0] || describeRequest(approval)}</span></span>
              {expires && <span className={css.left} data-soon={Date.parse(expires) - now < SOON || undefined}>{span(Date.parse(expires) - now)} left</span>}
            </Link>
          ) })}
          {questions.length > 8 && <Link to="/approvals" className={css.question}><span /><span>and {questions.length - 8} more</span></Link>}
        </section>
      )}
      {doubts && lost.map((line) => (
        <section key={line.id} className={css.attention}>
          <StatusBadge state="unknown" word={false} />
          <div>
            <h2>Did “{heading(line.waitingFor.find((hold) => hold.startsWith('outcome'))?.split('/').at(-1) ?? '')}” take effect?</h2>
            <p>The response was lost. The call belongs to “{heading(line.workflow.name)}”, which started {span(now - Date.parse(line.startedAt))} ago. It is not retried until you resolve it.</p>
          </div>
          <ButtonLink href={`/runs/${line.id}`}>Resolve</ButtonLink>
        </section>
      ))}
      <div className={css.pair}>
        <section className={css.board} data-theme="dark">
          <h2>Active runs {way > lines.length && <span className="quiet">{lines.length} of {way.toLocaleString('en')}</span>}</h2>
          {lines.length === 0 ? <p className={css.calm}>No active runs. {may('run:start') && <Link to="/workflows">Start a workflow</Link>}</p> : <ul>{lines.map((line) => <li key={line.id}><RunLine line={line} /></li>)}</ul>}
        </section>
        {may('usage:read') && <Spending agents={counts?.spentToday ?? []} />}
      </div>
      {may('model-call:read') && <RecentCalls />}
    </Page>
  )
}

function Lead({ counts: { faulted, unknownOutcomes, approvals } }: { counts: Summary }) {
  const last = useQuery({ ...read('/v1/approvals', { query: { status: 'approved', limit: 1 } }), enabled: approvals === 0 }).data?.items[0]?.decisions.at(-1)
  const lost = unknownOutcomes > 0 && <>{number(unknownOutcomes)} {unknownOutcomes === 1 ? 'call' : 'calls'} {unknownOutcomes === 1 ? 'has' : 'have'} an unknown outcome. </>
  const failed = faulted > 0 && <><Link to="/runs" search={{ status: 'faulted' } as never}>{number(faulted)} {faulted === 1 ? 'run has' : 'runs have'} failed</Link> since yesterday. </>
  const affected = useAffectedRuns() && 'A database failover has affected runs. '
  return <>{affected}{lost}{failed}{last && !lost && <>Last approval: {name(last.by)}, {moment(last.at)}. </>}{!affected && !lost && !failed && 'No runs need attention.'}</>
}
