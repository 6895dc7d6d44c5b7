import { useQuery, useSuspenseQueries } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { read } from '../api/gateway'
import { myApprovals, summary, type Summary } from '../api/reads'
import { StatusBadge } from '../ui/StatusBadge'
import { ButtonLink } from '../ui/Button'
import { useNow } from '../ui/now'
import { RunLine } from '../ui/RunLine'
import { dollars, stateOf } from '../ui/runs'
import { Page } from '../ui/Shell'
import { moment, span } from '../ui/time'
import { heading } from '../workflow/names'
import { AffectedRuns, useAffectedRuns } from './AffectedRuns'
import { name, summarizeArguments, reasons, describeRequest } from './decision'
import css from './HomePage.module.css'

const SOON = 3_600_000
const NUMBERS = ['No', 'One', 'Two', 'Three', 'Four', 'Five', 'Six', 'Seven', 'Eight', 'Nine', 'Ten']
const number = (count: number) => NUMBERS[count] ?? count.toLocaleString('en')

export default function HomePage() {
  const counts = useQuery(summary).data
  const [approvals, running, waiting] = useSuspenseQueries({ queries: [
    myApprovals, read('/v1/runs', { query: { status: 'running', limit: 6 } }), read('/v1/runs', { query: { status: 'waiting', limit: 50 } }),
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
          {lines.length === 0 ? <p className={css.calm}>No active runs. <Link to="/workflows">Start a workflow</Link></p> : <ul>{lines.map((line) => <li key={line.id}><RunLine line={line} /></li>)}</ul>}
        </section>
        {counts && <Spending spent={counts.spentToday} models={counts.modelsToday} />}
      </div>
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

function Spending({ spent, models }: { spent: Summary['spentToday']; models: Summary['modelsToday'] }) {
  const total = (items: { money: number; calls: number }[], field: 'money' | 'calls') => items.reduce((sum, item) => sum + item[field], 0)
  const agents = total(spent, 'money')
  const sum = Math.max(agents, total(models, 'money'))
  const lines = [...spent.slice(0, 6), ...(total(models, 'calls') > total(spent, 'calls') ? [{ agent: 'Other model calls', money: sum - agents }] : [])]
  const budget = spent.flatMap(({ budget }) => (budget?.limits.money ? [budget] : []))[0]
  const part = budget ? Math.min(1, budget.used.money / budget.limits.money!) : 0
  return (
    <section className={css.spent}>
      <h2>Model spend today</h2>
      <p className={css.sum}>{dollars(sum)}</p>
      {budget && <>
        <p className="quiet">{dollars(budget.used.money)} of {dollars(budget.limits.money!)} in budget “{budget.name}”</p>
        <div className={css.bar} role="img" aria-label={`${Math.round(part * 100)}% of the budget ${budget.name}`}><i style={{ width: `${part * 100}%` }} /></div>
      </>}
      {lines.length === 0 ? <p className="quiet">No model has been called today.</p> : <dl>{lines.map(({ agent, money }) => <div key={agent}><dt>{agent}</dt><dd className="figures">{dollars(money)}</dd></div>)}</dl>}
    </section>
  )
}
