import { MoreFields } from '../forms/inputs'
import { Table } from '../ui/Table'
import { timestamp } from '../ui/time'
import css from './Chart.module.css'
import { formatMeasure, MEASURES, type Interval, type Measure } from './series'

const minute = (time: number) => timestamp(new Date(time).toISOString()).slice(0, -3)
const percent = (share: number) => `${100 * share}%`

interface SeriesProps {
  intervals: Interval[]
  /** Later measures are drawn in front of earlier ones, on the same scale. */
  measures: Measure[]
}

const highest = ({ intervals, measures }: SeriesProps) =>
  Math.max(0, ...intervals.flatMap((interval) => measures.map((measure) => interval[measure] ?? 0)))

/** Draws a bar for each interval, filling its parent. */
export function Bars({ intervals, measures }: SeriesProps) {
  const top = highest({ intervals, measures })
  const describe = (interval: Interval) =>
    [
      minute(interval.start),
      ...measures.map((measure) => `${MEASURES[measure].label}: ${formatMeasure(interval, measure)}`),
    ].join('\n')
  return (
    <div className={css.bars} aria-hidden>
      {intervals.map((interval) => (
        <div key={interval.start} title={describe(interval)}>
          {measures.map(
            (measure) =>
              !!interval[measure] && (
                <i key={measure} data-measure={measure} style={{ height: percent(interval[measure] / top) }} />
              ),
          )}
        </div>
      ))}
    </div>
  )
}

interface TimeChartProps extends SeriesProps {
  step: number
  marks?: { at: string; number: number; isSuspect: boolean }[]
}

/** A bar chart with numbered marks. It is hidden from screen readers, so show `ChartFigures` with it. */
export function TimeChart({ step, marks = [], ...series }: TimeChartProps) {
  const from = series.intervals[0]!.start
  const length = series.intervals.length * step
  return (
    <div className={css.chart} aria-hidden>
      <p className={css.legend}>
        {series.measures.map((measure) => (
          <span key={measure}>
            <i data-measure={measure} />
            {MEASURES[measure].label}
          </span>
        ))}
      </p>
      <div className={css.scale}>
        <span>{MEASURES[series.measures[0]!].format(highest(series))}</span>
        <span>0</span>
      </div>
      <div className={css.plot}>
        <Bars {...series} />
        {marks.map(({ at, number, isSuspect }) => (
          <span
            key={number}
            className={css.mark}
            data-suspect={isSuspect || undefined}
            style={{ left: percent((Date.parse(at) - from) / length) }}
          >
            <b className={css.number}>{number}</b>
          </span>
        ))}
      </div>
      <div className={css.axis}>
        {[0, 0.5, 1].map((share) => (
          <span key={share}>{minute(from + share * length)}</span>
        ))}
      </div>
    </div>
  )
}

/** The figures of a chart as a table, newest first. */
export function ChartFigures({ intervals, measures }: SeriesProps) {
  const rows = intervals.filter(({ calls, affected }) => calls + affected > 0).toReversed()
  const columns = measures.map((measure) => ({
    name: MEASURES[measure].label,
    figures: true,
    show: (row: Interval) => formatMeasure(row, measure),
  }))
  return (
    <MoreFields title="Show as a table">
      <Table
        label="Figures of the chart"
        rows={rows}
        of={({ start }) => start}
        empty="There were no calls."
        columns={[{ name: 'From', show: ({ start }) => minute(start) }, ...columns]}
      />
    </MoreFields>
  )
}
