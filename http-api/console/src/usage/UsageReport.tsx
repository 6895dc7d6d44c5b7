import { lazy, Suspense, useState } from 'react'
import { MoreFields } from '../ui/DialogForm'
import { Notice } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { dollars } from '../ui/runs'
import { Card, Table, type Column } from '../ui/Table'
import { dailySeries, formatDay, groupRows, METRICS, sumRows, type Dimension, type Group, type Metric, type Totals, type UsageRow } from './report'
import css from './Usage.module.css'

const DailyChart = lazy(() => import('./DailyChart'))

const ROWS_PER_PAGE = 20

const TOTAL_COLUMNS: Column<Group>[] = [
  { name: 'Cost', figures: true, show: (group) => <Cost totals={group} /> },
  { name: 'Tokens', figures: true, show: ({ tokens }) => tokens.toLocaleString('en') },
  { name: 'Answered calls', figures: true, show: ({ calls }) => calls.toLocaleString('en') },
  { name: 'Failed calls', figures: true, show: ({ failed }) => failed.toLocaleString('en') },
]

/** The totals of a period, their chart by day, and their table by team, key or model. */
export function UsageReport({ rows, days, dimension, metric }: { rows: UsageRow[]; days: string[]; dimension: Dimension; metric: Metric }) {
  const [shown, show] = useState(ROWS_PER_PAGE)
  const totals = sumRows(rows)
  const groups = groupRows(rows, dimension, metric)
  const series = dailySeries(groups, days, metric)
  const byDay = groupRows(rows, 'day', metric).sort((a, b) => b.name.localeCompare(a.name))
  const { label } = METRICS[metric]
  return (
    <>
      <dl className={css.totals}>
        {Object.entries(METRICS).map(([key, each]) => <div key={key}><dt>{each.label}</dt><dd>{each.format(totals[key as Metric])}</dd></div>)}
        <div><dt>Failed calls</dt><dd>{totals.failed.toLocaleString('en')}</dd></div>
      </dl>
      {totals.unpriced > 0 && (
        <Notice>The cost leaves out {countOf(totals.unpriced, 'call')} without a price. Group by model to see which models need a price on the page Providers.</Notice>
      )}
      <Card title={`${label} by day`}>
        <Suspense fallback={<div className={css.chart} />}><DailyChart days={days} series={series} metric={metric} /></Suspense>
        <ul className={css.legend} aria-hidden>
          {series.map(({ name }, index) => <li key={name}><i style={{ background: `var(--series-${index})` }} />{name}</li>)}
        </ul>
        <MoreFields title="Show the days as a table">
          <Table label="Usage by day" rows={byDay} of={({ name }) => name} empty="" columns={[{ name: 'Day', show: ({ name }) => formatDay(name) }, ...TOTAL_COLUMNS]} />
        </MoreFields>
      </Card>
      <Card title={`${label} by ${dimension}`}>
        <Table label={`Usage by ${dimension}`} rows={groups.slice(0, shown)} of={({ name }) => name} empty=""
          more={groups.length > shown ? () => show(shown + ROWS_PER_PAGE) : undefined} columns={[
            { name: 'Name', show: (group) => (
              <div className={css.share}>
                {group.name}
                <div className={css.meter} aria-hidden><i style={{ width: `${(100 * group[metric]) / (totals[metric] || 1)}%` }} /></div>
              </div>
            ) },
            ...TOTAL_COLUMNS,
          ]} />
      </Card>
    </>
  )
}

/** Calls without a price never appear as free. */
export function Cost({ totals: { cost, calls, unpriced } }: { totals: Totals }) {
  if (unpriced === 0) return dollars(cost)
  if (unpriced === calls) return <span className={css.unpriced}>No price</span>
  return <div>{dollars(cost)}<p className={css.unpriced}>and {countOf(unpriced, 'call')} without a price</p></div>
}
