import { plainDuration } from '../ui/quantities'
import { Card } from '../ui/Table'
import { timestamp } from '../ui/time'
import css from './Chart.module.css'
import { describeChange, type ProblemDetail } from './describe'
import { toIntervals, type Measure } from './series'
import { ChartFigures, TimeChart } from './TimeChart'

const MIN_INTERVALS = 24
const MAX_INTERVALS = 400

/** Charts the figure that went wrong, and marks the changes of the resources that the runs used. */
export function ProblemChart({ problem: { chart, kind, suspect, lastAt } }: { problem: ProblemDetail }) {
  const step = chart.stepSeconds * 1000
  const times = [...chart.points, ...chart.affected, ...chart.changes, { at: lastAt }].map(({ at }) => Date.parse(at))
  const to = Math.max(...times)
  const from = Math.max(Math.min(...times, to - (MIN_INTERVALS - 1) * step), to - MAX_INTERVALS * step)
  const intervals = toIntervals({ from, to, step }, chart.points, chart.affected)
  const measures: Measure[] =
    kind === 'latency' ? ['latencyMs'] : kind === 'cost' ? ['costMicros'] : ['calls', 'affected']
  const marks = chart.changes
    .filter(({ at }) => Date.parse(at) >= from)
    .sort((a, b) => Date.parse(a.at) - Date.parse(b.at))
    .map((change, index) => ({
      ...change,
      number: index + 1,
      isSuspect: change.at === suspect?.at && change.name === suspect.name,
    }))
  return (
    <Card title="Over time" lead={`Each bar covers ${plainDuration(`PT${chart.stepSeconds}S`)}.`}>
      <TimeChart intervals={intervals} step={step} measures={measures} marks={marks} />
      {marks.length > 0 && (
        <ol className={css.changes} aria-label="Changes in this period">
          {marks.map((mark) => (
            <li key={mark.number} data-suspect={mark.isSuspect || undefined}>
              <b className={css.number} aria-hidden>
                {mark.number}
              </b>
              <span>
                <span className="quiet">{timestamp(mark.at)}</span> {describeChange(mark)}.{' '}
                {mark.isSuspect && <b>This is the suspect.</b>}
              </span>
            </li>
          ))}
        </ol>
      )}
      <ChartFigures intervals={intervals} measures={['calls', 'failures', 'affected', 'latencyMs', 'costMicros']} />
    </Card>
  )
}
