import { Link } from 'react-aria-components'
import { countOf } from '../ui/quantities'
import { Card, type Column } from '../ui/Table'
import { span } from '../ui/time'
import chart from './Chart.module.css'
import type { Problem } from './describe'
import css from './Problems.module.css'
import { useActivity, useOpenProblems, type ResourceKind } from './queries'
import { HOUR, toHours } from './series'
import { Bars, ChartFigures, TimeChart } from './TimeChart'

interface ActivityProps {
  by: ResourceKind
  name: string
}

function describeCalls(by: ResourceKind, { calls, failures }: { calls: number; failures: number }): string {
  const all = countOf(calls, by === 'agent' ? 'turn' : 'call')
  const failed = by === 'agent' ? 'failed or had a failed call' : 'failed'
  return failures > 0 ? `${failures.toLocaleString('en')} of ${all} ${failed}` : all
}

function concerns({ subject, target }: Problem, { by, name }: ActivityProps): boolean {
  if (by === 'provider') return target?.kind === 'model' && target.name.startsWith(`${name}/`)
  return [subject, target].some((part) => part?.kind === by && part.name === name)
}

/** The failures and the latency of a resource by the hour. It shows nothing if there were no calls. */
export function ActivityCard({ by, name }: ActivityProps) {
  const { activity, loadedAt } = useActivity(by, name)
  if (!activity) return null
  const intervals = toHours(activity.hours, loadedAt)
  const latency =
    activity.latencyMs === undefined ? '' : ` A successful one took ${span(activity.latencyMs)} on average.`
  return (
    <Card title="Last 24 hours" lead={`${describeCalls(by, activity)}.${latency}`}>
      <div className={chart.pair}>
        <TimeChart intervals={intervals} step={HOUR} measures={['calls', 'failures']} />
        <TimeChart intervals={intervals} step={HOUR} measures={['latencyMs']} />
      </div>
      <ChartFigures intervals={intervals} measures={['calls', 'failures', 'latencyMs']} />
    </Card>
  )
}

/** The column of a list that shows each resource's last day, and links to its charts and problems. */
export const activityColumn = (by: ResourceKind): Column<{ name?: string }> => ({
  name: 'Last 24 hours',
  show: ({ name = '' }) => <ActivityCell by={by} name={name} />,
})

function ActivityCell({ by, name }: ActivityProps) {
  const { activity, isLoaded, loadedAt } = useActivity(by, name, true)
  // A resource can have a problem although its own calls succeed.
  const open = useOpenProblems().items.filter((it) => !it.repaired && concerns(it, { by, name })).length
  if (!activity) return isLoaded && <span className="quiet">No calls</span>
  return (
    <div className="quiet">
      <div className={chart.spark}>
        <Bars intervals={toHours(activity.hours, loadedAt)} measures={['calls', 'failures']} />
      </div>
      <Link
        href={`/problems?${by}=${encodeURIComponent(JSON.stringify(name))}`}
        className={activity.failures > 0 ? css.failures! : ''}
      >
        {describeCalls(by, activity)}
      </Link>
      {activity.latencyMs !== undefined && <p>{span(activity.latencyMs)} on average</p>}
      {open > 0 && <p className={css.failures}>{countOf(open, 'open problem')}</p>}
    </div>
  )
}
