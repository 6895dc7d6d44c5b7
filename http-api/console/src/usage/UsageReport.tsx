import { Link } from '@tanstack/react-router'
import { lazy, Suspense, useState } from 'react'
import { MoreFields } from '../forms/inputs'
import { Notice } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { dollars } from '../ui/runs'
import { Card, Table, type Column } from '../ui/Table'
import { useLongList } from '../ui/useLongList'
import { missesCache } from './cacheLoss'
import { MissesLink } from './MissesLink'
import { cachedShare, dailySeries, DIMENSIONS, formatDay, groupRows, INTERVALS, intervalsOf, METRICS, sumRows, timesOf } from './report'
import type { Dimension, Group, Interval, Metric, Period, Totals, UsageFilters, UsageRow } from './report'
import { RiseCauses } from './RiseCauses'
import css from './Usage.module.css'

const DailyChart = lazy(() => import('./DailyChart'))

const ROWS_PER_PAGE = 10

/** The dimension that a click on a name opens next. */
const NEXT_DIMENSION: Record<Dimension, Dimension> = { team: 'key', person: 'model', key: 'model', agent: 'model', endUser: 'model', model: 'team' }

/** `callsOf` returns the filters that select the calls of a row in the call log, if any do. `listsMisses` costs a request for each row. */
function totalColumns(callsOf: (group: Group) => object | undefined, listsMisses: boolean): Column<Group>[] {
  const linked = (group: Group, count: number, status: string) => {
    const filters = callsOf(group)
    return filters && count > 0 ? <Link to="/calls" search={{ ...filters, status } as never}>{count.toLocaleString('en')}</Link> : count.toLocaleString('en')
  }
  return [
    { name: 'Cost', figures: true, show: (group) => <Cost totals={group} /> },
    { name: 'Tokens', figures: true, show: ({ tokens }) => tokens.toLocaleString('en') },
    { name: METRICS.calls.label, figures: true, show: (group) => linked(group, group.calls, '200') },
    { name: 'Failed without usage', figures: true, show: (group) => linked(group, group.failed, 'failed') },
    { name: 'Cost per call', figures: true, show: ({ cost, calls, unpriced }) => (calls > unpriced ? dollars(cost / (calls - unpriced)) : '–') },
    { name: 'Cached input', figures: true, show: (group) => {
      const filters = callsOf(group)
      const misses = missesCache(group) && <><p className={css.misses}>{countOf(group.input - group.cached, 'token')}<br />at the full price</p>{filters && listsMisses && <MissesLink totals={group} filters={filters} />}</>
      return <div>{cachedShare(group)}{misses}</div>
    } },
  ]
}

interface UsageReportProps { rows: UsageRow[]; period: Period; interval: Interval; filters: UsageFilters; dimension: Dimension; metric: Metric }

/** The totals of a period, their chart over time, and their table by one dimension. Names narrow the report, and counts lead to the calls. */
export function UsageReport({ rows, period, interval, filters, dimension, metric }: UsageReportProps) {
  const totals = sumRows(rows)
  const groups = groupRows(rows, dimension, metric)
  const noun = DIMENSIONS[dimension].toLowerCase()
  const listed = useLongList(groups, `Search by ${noun}`, ({ name }) => name, ROWS_PER_PAGE)
  const days = intervalsOf(period, interval)
  const series = dailySeries(groups, days, metric, interval)
  const byDay = groupRows(rows, interval, metric).sort((a, b) => b.name.localeCompare(a.name))
  const { label } = METRICS[metric]
  const [showsIntervals, setShowsIntervals] = useState(false)
  const narrowTo = (value: string) => (before: object) => ({ ...before, [dimension]: value, by: NEXT_DIMENSION[dimension] })
  return (
    <>
      <dl className={css.totals}>
        {Object.entries(METRICS).map(([key, each]) => <div key={key}><dt>{each.label}</dt><dd>{each.format(totals[key as Metric])}</dd></div>)}
        <div><dt>Failed without usage</dt><dd>{totals.failed.toLocaleString('en')}</dd></div>
        <div><dt>Cached input</dt><dd>{cachedShare(totals)}</dd></div>
      </dl>
      <RiseCauses groups={groups} period={period} interval={interval} filters={filters} dimension={dimension} />
      {totals.unpriced > 0 && (
        <Notice>The cost leaves out {countOf(totals.unpriced, 'call')} of unknown cost. Such a call was lost with its node, or its model has no price. The page Calls shows which.</Notice>
      )}
      {totals.estimated > 0 && (
        <Notice>The cost includes {countOf(totals.estimated, 'call')} at an estimated cost. Such a call ended early, or its model or a hosted tool has no price. <code>signalbox models prices import</code> imports current prices.</Notice>
      )}
      <Card title={`${label} by ${interval}`}>
        <Suspense fallback={<div className={css.chart} />}><DailyChart days={days} series={series} metric={metric} /></Suspense>
        <ul className={css.legend} aria-hidden>
          {series.map(({ name }, index) => <li key={name}><i style={{ background: `var(--series-${index})` }} />{name}</li>)}
        </ul>
        <MoreFields title={`Show the ${interval}s as a table`} onToggle={setShowsIntervals}>
          <Table label={`Usage by ${interval}`} rows={byDay} of={({ name }) => name} empty="" columns={[
            { name: INTERVALS[interval], show: ({ name }) => formatDay(name) },
            ...totalColumns(({ name }) => ({ ...filters, ...timesOf(period, name) }), showsIntervals),
          ]} />
        </MoreFields>
      </Card>
      <Card title={`${label} by ${noun}`}>
        {listed.search}
        <Table label={`Usage by ${noun}`} rows={listed.rows} of={({ name }) => name} empty="Nothing matches this search."
          more={listed.more} columns={[
            { name: 'Name', show: (group) => (
              <div className={css.share}>
                {group.value ? <Link to="/usage" search={narrowTo(group.value) as never}>{group.name}</Link> : group.name}
                <div className={css.meter} aria-hidden><i style={{ width: `${(100 * group[metric]) / (totals[metric] || 1)}%` }} /></div>
              </div>
            ) },
            ...totalColumns(({ value }) => (value ? { ...filters, [dimension]: value, ...timesOf(period) } : undefined), true),
          ]} />
      </Card>
    </>
  )
}

/** Lost calls and calls without a price never appear as free. */
export function Cost({ totals: { cost, calls, unpriced, estimated } }: { totals: Totals }) {
  if (unpriced === 0 && estimated === 0) return dollars(cost)
  if (unpriced === calls) return <span className={css.unpriced}>Unknown</span>
  return (
    <div>
      {dollars(cost)}
      {estimated > 0 && <p className={css.unpriced}>{countOf(estimated, 'call')} estimated</p>}
      {unpriced > 0 && <p className={css.unpriced}>and {countOf(unpriced, 'call')} of unknown cost</p>}
    </div>
  )
}
