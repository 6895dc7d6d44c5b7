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
