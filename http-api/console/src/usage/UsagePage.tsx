import { useMutation, useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, unwrap } from '../api/gateway'
import { fetchAll } from '../api/lists'
import { useViewer } from '../api/viewer'
import { SelectInput, TextInput } from '../forms/inputs'
import { Button, ButtonLink } from '../ui/Button'
import { download } from '../ui/download'
import { Notice } from '../ui/Notice'
import { Page } from '../ui/Shell'
import { Toolbar } from '../ui/Table'
import { useAddress } from '../ui/useAddress'
import { OwnerFilters } from './OwnerFilters'
import { daysOf, DIMENSIONS, formatPeriod, INTERVALS, lastWeekOf, METRICS, presetPeriods, timesOf, wholeMonths, type Dimension, type Interval, type Metric, type Period, type UsageFilters, type UsageRow } from './report'
import { SpendingSummary } from './SpendingSummary'
import css from './Usage.module.css'
import { UsageReport } from './UsageReport'

const CUSTOM = 'Custom'
const REFRESH_MS = 30_000
const MAX_DAILY_BARS = 100
const FILTERS = Object.keys(DIMENSIONS) as Dimension[]
const METRIC_LABELS = Object.fromEntries(Object.entries(METRICS).map(([key, { label }]) => [key, label]))

export default function UsagePage() {
  const [{ period: chosen, from = '', to = '', by, show, per, ...filters }, change] = useAddress(['period', 'from', 'to', 'by', 'show', 'per', ...FILTERS])
  const viewer = useViewer()
  const seesAll = viewer.seesAllSpending
  const [presets] = useState(() => presetPeriods(Date.now()))
  const periodNames = [...Object.keys(presets), CUSTOM]
  const periodName = periodNames.find((name) => name === chosen) ?? 'Last 30 days'
  const selected = presets[periodName] ?? { from, to }
  const dimension = FILTERS.find((key) => key === by) ?? (seesAll ? 'team' : viewer.led.length > 0 ? 'key' : 'model')
  const metric = (Object.keys(METRICS).find((key) => key === show) ?? 'cost') as Metric
  const days = daysOf(selected).length
  const interval: Interval = per === 'hour' || per === 'day' || per === 'month' ? per : days > MAX_DAILY_BARS ? 'month' : 'day'
  const period = interval === 'month' && days > 0 ? wholeMonths(selected, presets.Today!.to) : interval === 'hour' ? lastWeekOf(selected) : selected
  const query = { ...period, ...filters, by: `${dimension},${interval}` }
  const usage = useQuery({ queryKey: ['/v1/usage', query], queryFn: ({ signal }) => fetchAll<UsageRow>('/v1/usage', query, signal), enabled: days > 0, refetchInterval: REFRESH_MS })
  const exporting = useMutation({ mutationFn: () => downloadCsv(period, filters, [interval, 'team', 'key', 'model', ...(dimension === 'endUser' || dimension === 'agent' ? [dimension] : [])]) })
  const error = usage.error ?? exporting.error
  const isFiltered = Object.keys(filters).length > 0
  const whose = seesAll ? 'all model calls' : viewer.led.length > 0 ? 'your calls and those of the teams that you lead' : 'your model calls'
  return (
    <Page title="Usage" lead={`The cost and tokens of ${whose}${days > 0 ? `, for ${formatPeriod(period)}` : ''}. ${interval === 'hour' ? 'Hours are in UTC, cover at most seven days, and leave out deleted calls.' : 'Days begin at midnight UTC.'}`} actions={days > 0 && <>
      <ButtonLink href={`/calls?${new URLSearchParams(Object.entries({ ...filters, ...timesOf(period) }).map(([name, value]) => [name, JSON.stringify(value)]))}`}>List calls</ButtonLink>
      <Button isPending={exporting.isPending} onPress={() => exporting.mutate()}>Export CSV</Button>
    </>}>
      <div className={css.controls}>
        <Toolbar>
          <SelectInput label="Period" value={periodName} options={Object.fromEntries(periodNames.map((name) => [name, name]))}
            onChange={(name) => change({ period: name, per: undefined, ...(name === CUSTOM ? period : { from: undefined, to: undefined }) })} />
          {periodName === CUSTOM && <>
            <DayInput label="First day" initial={selected.from} onChange={(day) => change({ from: day })} />
            <DayInput label="Last day" initial={selected.to} onChange={(day) => change({ to: day })} />
          </>}
          <SelectInput label="Interval" value={interval} options={INTERVALS} onChange={(next) => change({ per: next })} />
          <SelectInput label="Group by" value={dimension} options={DIMENSIONS} onChange={(next) => change({ by: next })} />
          <SelectInput<string> label="Show" value={metric} options={METRIC_LABELS} onChange={(next) => change({ show: next })} />
        </Toolbar>
        <Toolbar>
          <OwnerFilters filters={filters} onChange={change} />
          {isFiltered && <Button look="quiet" onPress={() => change(Object.fromEntries(FILTERS.map((name) => [name, undefined])))}>Clear filters</Button>}
        </Toolbar>
      </div>
      {days === 0 && <Notice>Choose a first day and a last day that is at most two years later.</Notice>}
      {error && <Notice tone="failure">{error.message}</Notice>}
      {usage.isLoading && <p className="quiet" role="status">Loading …</p>}
      {usage.data?.length === 0 && (isFiltered
        ? <p>No call {!seesAll && 'that you may see '}in this period matches the filters.</p>
        : <p>{seesAll ? 'No model was called' : 'No call that you may see was made'} in this period. Choose another period, or <Link to="/playground">try a model</Link>.</p>)}
      {usage.data?.length === 0 && !seesAll && <Notice>You cannot see what others spent. For the spending of all teams, ask an administrator for the role finance-viewer.</Notice>}
      {!!usage.data?.length && <UsageReport key={dimension} rows={usage.data} period={period} interval={interval} filters={filters} dimension={dimension} metric={metric} />}
      {filters.team && (seesAll || viewer.led.includes(filters.team))
        ? <SpendingSummary title={`Budgets of ${filters.team}`} filters={{ team: filters.team }} budgets={{ team: filters.team }} />
        : !seesAll && <SpendingSummary title="Your budgets" filters={{ key: viewer.principal }} budgets={{ mine: true }} />}
    </Page>
  )
}

/** Keeps its own text, because the address changes too late for a field that is being typed in. */
function DayInput({ label, initial, onChange }: { label: string; initial: string; onChange: (day: string) => void }) {
  const [day, setDay] = useState(initial)
  return <TextInput label={label} kind="date" value={day} onChange={(next) => { setDay(next); onChange(next) }} />
}

/** Saves the gateway's CSV report of the period, and follows its pages. */
async function downloadCsv(period: Period, filters: UsageFilters, columns: string[]): Promise<void> {
  const pages: string[] = []
  let cursor: string | undefined
  do {
    const query = { ...period, ...filters, by: columns.join(','), format: 'csv' as const, limit: 10_000, cursor }
    const request = gateway.GET('/v1/usage', { params: { query }, parseAs: 'text' })
    const text = await unwrap<string>(request)
    pages.push(pages.length === 0 ? text : text.slice(text.indexOf('\n') + 1))
    cursor = (await request).response.headers.get('Signalbox-Next-Cursor') ?? undefined
  } while (cursor)
  download(`usage-${period.from}-to-${period.to}.csv`, pages)
}
