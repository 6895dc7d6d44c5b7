import { useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { read } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { cost, count } from '../conversation/usage'
import { ContentResults } from '../search/ContentResults'
import { useContentSearch } from '../search/useContentSearch'
import { ChoiceFilter, List, PeriodFilter } from '../ui/List'
import { byAmount } from '../ui/listState'
import { Notice } from '../ui/Notice'
import { Picker } from '../ui/Picker'
import { codeWords, formatCaller } from '../ui/plainWords'
import { Page } from '../ui/Shell'
import { StatusBadge } from '../ui/StatusBadge'
import type { Column } from '../ui/Table'
import { span, timestamp } from '../ui/time'
import { useListAddress, useListRows, type ListAddress } from '../ui/useListRows'
import { OwnerFilters } from '../usage/OwnerFilters'
import css from './Calls.module.css'
import { toQuery } from './filters'
import { describeCost, describeStatus, type ModelCall } from './status'

const POLL_INTERVAL_MS = 3_000

const STATUSES: Record<string, string> = {
  200: 'Succeeded', 400: 'Invalid request (400)', 403: 'Refused (403)', 429: 'Rate or budget limit (429)', 499: 'Cancelled (499)',
  502: 'Provider error (502)', 504: 'Timed out (504)', 598: 'Lost in a crash (598)', failed: 'Failed, for any reason',
}

const COLUMNS: Column<ModelCall>[] = [
  { name: 'Call', wraps: true, sorting: byAmount('startedAt', 'Newest', 'Oldest'), show: ({ id, startedAt, preview }) => (
    <><Link to="/calls/$id" params={{ id }} className="nowrap">{timestamp(startedAt)}</Link>{preview && <p className={css.prompt}>{preview}</p>}</>
  ) },
  { name: 'Caller', wraps: true, show: ({ caller, team, endUser, agent }) => (
    <div className={css.caller}>{formatCaller(caller)}<p className="quiet">{[team && `team ${team}`, endUser && `for ${endUser}`, agent && `through the agent ${agent}`].filter(Boolean).join(', ')}</p></div>
  ) },
  { name: 'Model', wraps: true, show: ({ model, requestedModel }) => <div>{model}{!model.endsWith(requestedModel) && <p className="quiet">requested as {requestedModel}</p>}</div> },
  { name: 'Status', show: (call) => <div><StatusBadge {...describeStatus(call)} small />{call.errorCode && <p className="quiet">{codeWords(call.errorCode)}</p>}</div> },
  { name: 'Tokens in', figures: true, sorting: byAmount('inputTokens', 'Most tokens in', 'Fewest tokens in'), show: ({ inputTokens, cachedInputTokens }) => <div>{inputTokens > 0 ? count(inputTokens) : '–'}{cachedInputTokens > 0 && <p className={`quiet ${css.note}`}>{count(cachedInputTokens)} cached</p>}</div> },
  { name: 'Tokens out', figures: true, sorting: byAmount('outputTokens', 'Most tokens out', 'Fewest tokens out'), show: ({ outputTokens }) => (outputTokens > 0 ? count(outputTokens) : '–') },
  { name: 'Cost', figures: true, sorting: byAmount('costMicros', 'Costliest', 'Cheapest'), show: (call) => <div className={css.note}>{describeCost(call, cost)}</div> },
  { name: 'Latency', figures: true, sorting: byAmount('latencyMs', 'Slowest', 'Fastest'), show: ({ latencyMs }) => span(latencyMs) },
]

/** The log of all model calls: those of clients, jobs, workflows, agents and crews. */
export default function CallsPage() {
  const address = useListAddress()
  const filters = address.values
  const may = usePermissions()
  const calls = useListRows('/v1/model-calls', toQuery(filters), POLL_INTERVAL_MS)
  const seen = [filters.status ?? '200', ...calls.rows.map(({ status }) => String(status))]
  const statuses = { ...Object.fromEntries(seen.map((status) => [status, `Failed (${status})`])), ...STATUSES }
  const content = useContentSearch(filters.id ?? '', filters)
  const empty = filters.id ? 'No call that you may see has this ID. Matches in messages are listed above.' : Object.keys(filters).some((name) => name !== 'orderBy')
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
      <List label="Model calls" noun="call" address={address} list={calls} usualOrder="-startedAt" empty={empty}
        layout={{ columns: COLUMNS, of: ({ id }) => id }}
        search={{ name: 'id', label: 'Search calls', placeholder: 'Phrase, number or ID', matches: 'with this ID', submit: content.start }}
        filters={{ names: ['status'], fields: <ChoiceFilter address={address} name="status" label="Status" none="Any status" options={statuses} /> }}
        moreFilters={<><OwnerFilters filters={filters} onChange={address.change} /><ThreadFilter address={address} /><PeriodFilter address={address} /></>}
        describe={(name, value) => (name === 'status' ? statuses[value] : name === 'cache' && value === 'missed' ? 'Missed the prompt cache' : undefined)}>
        <ContentResults search={content} />
        {filters.cache === 'missed' && calls.rows.length > 0 && (
          <Notice>
            These calls paid the full price for most of their input. A call that continues a thread shows the cause when you open it.
            For other calls, look for a changed model or tool, or for changing text near the start of the instructions.
          </Notice>
        )}
      </List>
    </Page>
  )
}

/** Offers the newest threads, and accepts any ID or name. */
function ThreadFilter({ address: { values, change } }: { address: ListAddress }) {
  const threads = useQuery({ ...read('/v1/threads', { query: { limit: 30 } }), retry: false, staleTime: 30_000 }).data?.items ?? []
  const options = threads.map(({ id, name, preview, caller }) => ({ value: id, label: name ?? preview ?? id.slice(0, 8), description: formatCaller(caller) }))
  return <Picker label="Thread" placeholder="Any" allowCustom options={options} value={values.thread ?? ''} onChange={(thread) => change({ thread })} />
}
