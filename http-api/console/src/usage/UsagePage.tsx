import { useMutation, useQuery } from '@tanstack/react-query'
import { Link, useNavigate, useSearch } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, unwrap } from '../api/gateway'
import { fetchAll, wholeList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { describeLimits, describeScope } from '../operate/budgets'
import { Button, ButtonLink } from '../ui/Button'
import { download } from '../ui/download'
import { Notice } from '../ui/Notice'
import { Page } from '../ui/Shell'
import { Card, Table, Toolbar } from '../ui/Table'
import { TextInput } from '../ui/TextInput'
import { BudgetBalance } from './BudgetBalance'
import { daysOf, DIMENSIONS, METRICS, presetPeriods, type Dimension, type Metric, type Period, type UsageRow } from './report'
import { UsageReport } from './UsageReport'

const CUSTOM = 'Custom'
const REFRESH_MS = 30_000

/** The page's choices. They are kept in its address, so that a report can be shared. */
interface View { period?: string; from?: string; to?: string; by?: string; show?: string }

export default function UsagePage() {
  const view: View = useSearch({ strict: false })
  const navigate = useNavigate()
  const change = (next: View) => void navigate({ search: { ...view, ...next } as never, replace: true, resetScroll: false })
  const [presets] = useState(() => presetPeriods(Date.now()))
  const periodName = [...Object.keys(presets), CUSTOM].find((name) => name === view.period) ?? 'Last 30 days'
  const period = presets[periodName] ?? { from: String(view.from ?? ''), to: String(view.to ?? '') }
  const dimension = (Object.keys(DIMENSIONS).find((key) => key === view.by) ?? 'team') as Dimension
  const metric = (Object.keys(METRICS).find((key) => key === view.show) ?? 'cost') as Metric
  const days = daysOf(period)
  const usage = useQuery({
    queryKey: ['/v1/usage', period, dimension],
    queryFn: ({ signal }) => fetchAll<UsageRow>('/v1/usage', { ...period, by: `${dimension},day` }, signal),
    enabled: days.length > 0,
    refetchInterval: REFRESH_MS,
  })
  const exporting = useMutation({ mutationFn: () => downloadCsv(period) })
  const error = usage.error ?? exporting.error
  const may = usePermissions()
  return (
    <Page title="Usage" lead="The cost and tokens of all model calls. Calls that failed without using a token are counted separately. Requests refused for their key or permissions are only in the audit log. Days begin at midnight UTC."
      actions={<Button isDisabled={days.length === 0} isPending={exporting.isPending} onPress={() => exporting.mutate()}>Export CSV</Button>}>
      <Toolbar>
        <Select label="Period" value={periodName} options={[...Object.keys(presets), CUSTOM].map((name) => [name, name])}
          onChange={(name) => change({ period: name, ...(name === CUSTOM ? period : { from: undefined, to: undefined }) })} />
        {periodName === CUSTOM && <>
          <DayInput label="First day" initial={period.from} onChange={(from) => change({ from })} />
          <DayInput label="Last day" initial={period.to} onChange={(to) => change({ to })} />
        </>}
        <Select label="Group by" value={dimension} options={Object.entries(DIMENSIONS)} onChange={(by) => change({ by })} />
        <Select label="Show" value={metric} options={Object.entries(METRICS).map(([key, { label }]) => [key, label])} onChange={(show) => change({ show })} />
      </Toolbar>
      {days.length === 0 && <Notice>Choose a first day and a last day that is at most two years later.</Notice>}
      {error && <Notice tone="failure">{error.message}</Notice>}
      {usage.isLoading && <p className="quiet" role="status">Loading …</p>}
      {usage.data?.length === 0 && (
        <p>No model was called in this period. Choose another period{may('admin:key:write') && <>, or <Link to="/setup">make a first call</Link></>}.</p>
      )}
      {!!usage.data?.length && <UsageReport rows={usage.data} days={days} dimension={dimension} metric={metric} />}
      {may('admin:budget:read') && <Budgets />}
    </Page>
  )
}

function Select({ label, value, options, onChange }: { label: string; value: string; options: [string, string][]; onChange: (value: string) => void }) {
  const id = `usage-${label.replace(' ', '-')}`
  return (
    <div>
      <label htmlFor={id}>{label}</label>
      <select id={id} value={value} onChange={(event) => onChange(event.target.value)}>
        {options.map(([key, text]) => <option key={key} value={key}>{text}</option>)}
      </select>
    </div>
  )
}

/** Keeps its own text, because the address changes too late for a field that is being typed in. */
function DayInput({ label, initial, onChange }: { label: string; initial: string; onChange: (day: string) => void }) {
  const [day, setDay] = useState(initial)
  return <TextInput label={label} kind="date" value={day} onChange={(next) => { setDay(next); onChange(next) }} />
}

function Budgets() {
  const { data, error } = useQuery(wholeList('/v1/budgets'))
  const budgets = (data ?? []).filter(({ limits }) => limits)
  return (
    <Card title="Budgets" lead="Each budget counts its own current period." actions={<ButtonLink href="/limits">Edit budgets</ButtonLink>}>
      <Table label="Budgets" rows={budgets} of={({ name }) => name!} empty={error?.message ?? (data ? 'No budget limits spending.' : 'Loading …')} columns={[
        { name: 'Name', show: ({ name }) => name },
        { name: 'Scope', show: ({ scope }) => describeScope(scope) },
        { name: 'Limit', show: describeLimits },
        { name: 'Left', show: ({ name }) => <BudgetBalance name={name!} /> },
      ]} />
    </Card>
  )
}

/** Saves the gateway's CSV report of the period, and follows its pages. */
async function downloadCsv(period: Period): Promise<void> {
  const pages: string[] = []
  let cursor: string | undefined
  do {
    const query = { ...period, by: 'day,team,key,model', format: 'csv' as const, limit: 10_000, cursor }
    const request = gateway.GET('/v1/usage', { params: { query }, parseAs: 'text' })
    const text = await unwrap<string>(request)
    pages.push(pages.length === 0 ? text : text.slice(text.indexOf('\n') + 1))
    cursor = (await request).response.headers.get('Signalbox-Next-Cursor') ?? undefined
  } while (cursor)
  download(`usage-${period.from}-to-${period.to}.csv`, pages)
}
