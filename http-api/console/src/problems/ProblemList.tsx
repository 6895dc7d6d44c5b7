import { Link } from '@tanstack/react-router'
import { ButtonLink } from '../ui/Button'
import { Notice } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { StatusBadge } from '../ui/StatusBadge'
import { Card } from '../ui/Table'
import { moment } from '../ui/time'
import { badgeOf, describeChange, describeExtent, describeTrend, type Problem } from './describe'
import css from './Problems.module.css'
import { SHOWN_PROBLEMS, useOpenProblems, useOverviews } from './queries'

export function ProblemList({ problems }: { problems: Problem[] }) {
  return (
    <ul aria-label="Problems">
      {problems.map((problem) => (
        <ProblemRow key={problem.id} problem={problem} />
      ))}
    </ul>
  )
}

function ProblemRow({ problem }: { problem: Problem }) {
  const { error, suspect, trend, unfinishedRuns, told } = problem
  const warning = problem.state === 'open' && told && !told.some(({ delivery }) => delivery !== 'failed')
  return (
    <li className={css.row}>
      <StatusBadge small {...badgeOf(problem)} />
      <div>
        <Link to="/problems/$id" params={{ id: problem.id }}>
          {problem.title}
        </Link>
        <p className={css.excerpt}>{error ? error.text : problem.summary}</p>
        {error && suspect && <p>{describeChange(suspect)} before it began.</p>}
        <p className="quiet">{describeExtent(problem)}</p>
      </div>
      <div className={css.recent}>
        {trend && <Trend {...trend} />}
        <p className="quiet">Last seen {moment(problem.lastAt)}</p>
        {!!unfinishedRuns && <p className={css.failures}>{countOf(unfinishedRuns, 'run')} to repair</p>}
        {warning && <p className={css.failures}>Nobody was told</p>}
      </div>
    </li>
  )
}

function Trend({ stepSeconds, runs }: NonNullable<Problem['trend']>) {
  const top = Math.max(1, ...runs)
  const label = describeTrend({ stepSeconds, runs })
  return (
    <div className={css.trend} title={label}>
      <span className="hidden">{label}</span>
      {runs.map((count, index) => (
        <i key={index} data-empty={count === 0 || undefined} style={{ height: `${(100 * count) / top}%` }} />
      ))}
    </div>
  )
}

/** The newest open problems. It shows nothing while there are none. */
export function OpenProblems({ filter }: { filter?: Parameters<typeof useOpenProblems>[0] }) {
  const { items, error } = useOpenProblems(filter)
  const shown = useOverviews(items, { ...filter, state: 'open' })
  if (items.length === 0) return error && <Notice>The open problems could not be loaded. {error.message}</Notice>
  return (
    <Card
      title="Open problems"
      lead={items.length > shown.length && `These are the newest ${SHOWN_PROBLEMS}, and all that have runs to repair.`}
      actions={
        <ButtonLink look="quiet" href="/problems">
          All problems
        </ButtonLink>
      }
    >
      <ProblemList problems={shown} />
    </Card>
  )
}

/** The problems that are not open, but whose runs are still unfinished. It shows nothing while there are none. */
export function RunsToRepair({ problems }: { problems: Problem[] }) {
  const shown = useOverviews(problems, { unfinished: true })
  if (problems.length === 0) return null
  return (
    <Card
      title="Runs to repair"
      lead="These failures are rare or have ended, but their runs stay here until they are finished or dismissed."
      actions={
        problems.length > SHOWN_PROBLEMS && (
          <ButtonLink look="quiet" href="/problems?unfinished=true">
            All runs to repair
          </ButtonLink>
        )
      }
    >
      <ProblemList problems={shown} />
    </Card>
  )
}
