import { Link } from 'react-aria-components'
import { countOf } from '../ui/quantities'
import { Card, type Column } from '../ui/Table'
import { span } from '../ui/time'
import chart from './Chart.module.css'
import css from './Problems.module.css'
import { useActivity, type ResourceKind } from './queries'
import { HOUR, toHours } from './series'
import { Bars, ChartFigures, TimeChart } from './TimeChart'

interface ActivityProps {
  by: ResourceKind
  name: string
}

const describeCalls = ({ calls, failures }: { calls: number; failures: number }) =>
  failures > 0
    ? `${failures.toLocaleString('en')} of ${countOf(calls, 'call')} failed`
    : `${countOf(calls, 'call')}, none failed`

/** The failures and the latency of a resource by the hour. It shows nothing if there were no calls. */
export function ActivityCard({ by, name }: ActivityProps) {
  const { activity, loadedAt } = useActivity(by, name)
  if (!activity) return null
  const intervals = toHours(activity.hours, loadedAt)
  const latency =
    activity.latencyMs === undefined ? '' : ` A successful call took ${span(activity.latencyMs)} on average.`
  return (
    <Card title="Last 24 hours" lead={`${describeCalls(activity)}.${latency}`}>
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
        {describeCalls(activity)}
      </Link>
      {activity.latencyMs !== undefined && <p>{span(activity.latencyMs)} on average</p>}
    </div>
  )
}
