import { useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { read } from '../api/gateway'
import { diagnosis } from '../api/reads'
import { titleOf } from '../problems/describe'
import { countOf } from '../ui/quantities'
import { Value } from '../ui/Value'
import css from './RunPage.module.css'
import { stepHeading, formatMessage } from './describe'

const TITLES = { failed: 'Why the run failed', stuck: 'Why the run is stuck', waiting: 'Why the run is waiting', degraded: 'What went wrong', well: '' }
const MAX_PROBLEMS = 3
const AFTER_COMPENSATION = 'This run has undone its steps, so it cannot be retried or migrated. Remove the cause, then start a new run or fork this one from an earlier step.'

/** Shows the suggested action of a diagnosis, with the commands between backticks as code. */
export function Advice({ text }: { text: string }) {
  return <>{[...formatMessage(text).matchAll(/`([^`]+)`|[^`]+|`/g)].map((part) => (part[1] ? <code key={part.index}>{part[1]}</code> : part[0]))}</>
}

/** Shows the root cause of a failed or stalled run, the chain of events, and a suggested action. */
export function Diagnosis({ id, status, compensated, find }: { id: string; status: string; compensated: boolean; find?: (task: string) => void }) {
  const wanted = ['faulted', 'waiting', 'suspended', 'completed', 'cancelled'].includes(status)
  const found = useQuery({ ...diagnosis(id), enabled: wanted }).data
  const [first, ...others] = found?.causes ?? []
  if (!wanted || !found || found.state === 'well' || !first) return null
  const place = (task: string) => (task && find ? <button type="button" className={css.place} onClick={() => find(task)}>Show “{stepHeading(task)}”</button> : null)
  return (
    <section className={css.panel}>
      <h2>{TITLES[found.state]}</h2>
      <p className={css.cause}>{formatMessage(first.why)} {place(first.task)}</p>
      {found.next && <p><b>Suggested action:</b> <Advice text={compensated && status === 'faulted' ? AFTER_COMPENSATION : found.next} /></p>}
      {found.problems?.slice(0, MAX_PROBLEMS).map((problem) => <ProblemLink key={problem} id={problem} />)}
      {others.length > 0 && <details open><summary>Other possible causes</summary><ul className={css.chain}>{others.map(({ seq, task, why }) => <li key={`${seq}${task}`}>{formatMessage(why)} {place(task)}</li>)}</ul></details>}
      {found.chain.length > 1 && <details><summary>Chain of events</summary><ol className={css.chain}>{found.chain.map(({ seq, task, why }) => <li key={`${seq}${task}`}>{formatMessage(why)} {place(task)}</li>)}</ol></details>}
      {found.differs.length > 0 && <details><summary>Differences from the last successful run</summary><dl className={css.differs}>{found.differs.map(({ what, then, now }) => <div key={what}><dt>{what}</dt><dd><Value value={then} depth={3} /> before, <Value value={now} depth={3} /> now</dd></div>)}</dl></details>}
    </section>
  )
}

function ProblemLink({ id }: { id: string }) {
  const problem = useQuery(read('/v1/problems/{id}', { path: { id } })).data
  return problem && <p className={css.problem}><b>Problem:</b> <Link to="/problems/$id" params={{ id }}>{titleOf(problem)}</Link> ({countOf(problem.runs, 'run')})</p>
}
