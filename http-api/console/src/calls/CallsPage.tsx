import { Link } from '@tanstack/react-router'
import { gateway, unwrap } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { cost, count } from '../conversation/usage'
import { usePages } from '../operate/usePages'
import { ContentResults } from '../search/ContentResults'
import { useContentSearch } from '../search/useContentSearch'
import { Page } from '../ui/Shell'
import { StatusBadge } from '../ui/StatusBadge'
import { Card, Table, type Column } from '../ui/Table'
import { span, timestamp } from '../ui/time'
import { useAddress } from '../ui/useAddress'
import { CallFilters } from './CallFilters'
import css from './Calls.module.css'
import { FILTER_NAMES, toQuery } from './filters'
import { describeCost, describeStatus, type ModelCall } from './status'

const POLL_INTERVAL_MS = 3_000

const COLUMNS: Column<ModelCall>[] = [
  { name: 'Call', wraps: true, show: ({ id, startedAt, preview }) => (
    <><Link to="/calls/$id" params={{ id }} className="nowrap">{timestamp(startedAt)}</Link>{preview && <p className={css.prompt}>{preview}</p>}</>
  ) },
  { name: 'Caller', wraps: true, show: ({ caller, team, endUser, agent }) => (
    <div className={css.caller}>{caller}<p className="quiet">{[team && `team ${team}`, endUser && `for ${endUser}`, agent && `through the agent ${agent}`].filter(Boolean).join(', ')}</p></div>
  ) },
  { name: 'Model', wraps: true, show: ({ model, requestedModel }) => <div>{model}{!model.endsWith(requestedModel) && <p className="quiet">requested as {requestedModel}</p>}</div> },
  { name: 'Status', show: (call) => <div><StatusBadge {...describeStatus(call)} small />{call.errorCode && <p className={`quiet ${css.code}`}>{call.errorCode}</p>}</div> },
  { name: 'Tokens in', figures: true, show: ({ inputTokens, cachedInputTokens }) => <div>{inputTokens > 0 ? count(inputTokens) : '–'}{cachedInputTokens > 0 && <p className={`quiet ${css.note}`}>{count(cachedInputTokens)} cached</p>}</div> },
  { name: 'Tokens out', figures: true, show: ({ outputTokens }) => (outputTokens > 0 ? count(outputTokens) : '–') },
  { name: 'Cost', figures: true, show: (call) => <div className={css.note}>{describeCost(call, cost)}</div> },
  { name: 'Latency', figures: true, show: ({ latencyMs }) => span(latencyMs) },
]

/** The log of all model calls: those of clients, jobs, workflows, agents and crews. */
export default function CallsPage() {
  const [filters, change] = useAddress(FILTER_NAMES)
  const may = usePermissions()
  const calls = usePages(['/v1/model-calls', filters], (cursor, signal) =>
    unwrap(gateway.GET('/v1/model-calls', { params: { query: { ...toQuery(filters), limit: 25, cursor } }, signal })), POLL_INTERVAL_MS)
  const content = useContentSearch(filters.id ?? '', filters)
  const empty = Object.keys(filters).length > 0
    ? 'No call that you may see matches these filters.'
    : <>There is no call that you may see. <Link to="/playground">Make a first call in the playground.</Link></>
  const lead = (
    <>
      The model calls of clients, jobs, workflows, agents and crews, each listed when it has ended.
      Requests that were refused for their key or permissions are in
      the {may('admin:audit:read') ? <Link to="/audit" search={{ result: 'refused' } as never}>audit log</Link> : 'audit log'}.
    </>
  )
  return (
    <Page title="Calls" lead={lead}>
      <CallFilters filters={filters} calls={calls.rows} onChange={change} onSearch={content.start} />
      <ContentResults search={content} />
      <Card title={filters.run ? `Calls of the run ${filters.run}` : filters.id ? 'Calls with this ID' : 'Newest first'}>
        <Table label="Model calls" columns={COLUMNS} rows={calls.rows} of={({ id }) => id} more={calls.more} empty={calls.ready ? empty : 'Loading …'} />
      </Card>
    </Page>
  )
}
