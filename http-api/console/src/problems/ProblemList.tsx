import { Link } from '@tanstack/react-router'
import { ButtonLink } from '../ui/Button'
import { byAmount } from '../ui/listState'
import { Notice } from '../ui/Notice'
import { plainWords } from '../ui/plainWords'
import { countOf } from '../ui/quantities'
import { StatusBadge } from '../ui/StatusBadge'
import { Card, Table, type Column } from '../ui/Table'
import { moment } from '../ui/time'
import { badgeOf, describeChange, describeExtent, describeTrend, isRefusal, titleOf, type Problem } from './describe'
import css from './Problems.module.css'
import { SHOWN_PROBLEMS, useOpenProblems, useOverviews } from './queries'

export const PROBLEM_COLUMNS: Column<Problem>[] = [
  { name: 'Problem', wraps: true, show: (problem) => <Description problem={problem} /> },
  { name: 'State', show: (problem) => <State problem={problem} /> },
  {
    name: 'Runs',
    figures: true,
    sorting: byAmount('runs', 'Most runs', 'Fewest runs'),
    show: ({ runs, code }) => !isRefusal(code) && runs.toLocaleString('en'),
  },
  {
    name: 'To repair',
    sorting: byAmount('unfinishedRuns', 'Most to repair', 'Fewest to repair'),
    show: ({ unfinishedRuns }) =>
      !!unfinishedRuns && <span className={`nowrap ${css.failures}`}>{countOf(unfinishedRuns, 'run')}</span>,
  },
  {
    name: 'Last seen',
    sorting: byAmount('lastAt', 'Latest', 'Earliest'),
    show: (problem) => (
      <div>
        {problem.trend && <Trend {...problem.trend} isOver={badgeOf(problem).state === 'done'} />}
        <p className="quiet">{moment(problem.lastAt)}</p>
      </div>
    ),
  },
]

const ProblemTable = ({ problems }: { problems: Problem[] }) => (
  <Table label="Problems" columns={PROBLEM_COLUMNS} rows={problems} of={({ id }) => id} empty="" />
)

function Description({ problem }: { problem: Problem }) {
  const { id, error, summary, suspect } = problem
  return (
    <div className={css.description}>
      <Link to="/problems/$id" params={{ id }}>
        {titleOf(problem)}
      </Link>
      <p className={css.excerpt}>{plainWords(error ? error.text : summary)}</p>
      {error && suspect && <p>{describeChange(suspect)} before it began.</p>}
      <p className="quiet">{describeExtent(problem)}</p>
    </div>
  )
}

function State({ problem }: { problem: Problem }) {
  const { state, repaired, told } = problem
  const isUntold = state === 'open' && !repaired && told && !told.some(({ delivery }) => delivery !== 'failed')
  return (
    <div className="nowrap">
      <StatusBadge small {...badgeOf(problem)} />
      {isUntold && <p className={css.failures}>Nobody was told</p>}
    </div>
  )
}

function Trend({ stepSeconds, runs, isOver }: NonNullable<Problem['trend']> & { isOver: boolean }) {
  const top = Math.max(1, ...runs)
  const label = describeTrend({ stepSeconds, runs })
  return (
    <div className={css.trend} title={label} data-over={isOver || undefined}>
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
      <ProblemTable problems={shown} />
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
      <ProblemTable problems={shown} />
    </Card>
  )
}
