import { Link } from '@tanstack/react-router'
import { ButtonLink } from '../ui/Button'
import { Notice } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { StatusBadge } from '../ui/StatusBadge'
import { Card } from '../ui/Table'
import { moment } from '../ui/time'
import { badgeOf, type Problem } from './describe'
import css from './Problems.module.css'
import { useOpenProblems } from './queries'

const SHOWN_PROBLEMS = 5

export function ProblemList({ problems }: { problems: Problem[] }) {
  return (
    <ul aria-label="Problems">
      {problems.map((problem) => (
        <li key={problem.id} className={css.row}>
          <StatusBadge small {...badgeOf(problem)} />
          <div>
            <Link to="/problems/$id" params={{ id: problem.id }}>
              {problem.title}
            </Link>
            <p>{problem.summary}</p>
          </div>
          <p className="quiet">
            {!!problem.unfinishedRuns && (
              <>
                <b className={css.failures}>{countOf(problem.unfinishedRuns, 'run')} to repair</b>
                <br />
              </>
            )}
            {problem.runs > 0 ? `${countOf(problem.runs, 'run')} since` : 'Since'} {moment(problem.since)}
            <br />
            {problem.team && `Team ${problem.team}`}
          </p>
        </li>
      ))}
    </ul>
  )
}

/** The newest open problems. It shows nothing while there are none. */
export function OpenProblems({ filter }: { filter?: Parameters<typeof useOpenProblems>[0] }) {
  const { items, error } = useOpenProblems(filter)
  if (items.length === 0) return error && <Notice>The open problems could not be loaded. {error.message}</Notice>
  return (
    <Card
      title="Open problems"
      lead={items.length > SHOWN_PROBLEMS && `These are the newest ${SHOWN_PROBLEMS}.`}
      actions={
        <ButtonLink look="quiet" href="/problems">
          All problems
        </ButtonLink>
      }
    >
      <ProblemList problems={items.slice(0, SHOWN_PROBLEMS)} />
    </Card>
  )
}

/** The rare problems whose runs are still unfinished. It shows nothing while there are none. */
export function RunsToRepair({ problems }: { problems: Problem[] }) {
  if (problems.length === 0) return null
  return (
    <Card
      title="Runs to repair"
      lead="These failures are rare, but their runs stay here until they are finished or dismissed."
      actions={
        problems.length > SHOWN_PROBLEMS && (
          <ButtonLink look="quiet" href="/problems?state=watching">
            All rare problems
          </ButtonLink>
        )
      }
    >
      <ProblemList problems={problems.slice(0, SHOWN_PROBLEMS)} />
    </Card>
  )
}
