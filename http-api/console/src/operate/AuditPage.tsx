import { useMutation } from '@tanstack/react-query'
import { Link, useNavigate, useSearch } from '@tanstack/react-router'
import { useState } from 'react'
import { Input, Label, TextField } from 'react-aria-components'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { name } from '../pages/decision'
import { ACTION_STATES } from '../pages/ActionTable'
import { StatusBadge } from '../ui/StatusBadge'
import { Button } from '../ui/Button'
import { day, Day, on } from '../ui/Day'
import { download } from '../ui/download'
import { describeRule } from '../ui/plainWords'
import { about } from '../ui/runs'
import { Page } from '../ui/Shell'
import { Toolbar, Card, Table } from '../ui/Table'
import { moment } from '../ui/time'
import { usePages } from './usePages'

type Result = Schemas['AuditPage']['items'][number]['result']
interface Search { actor?: string; action?: string; target?: string; result?: Result; from?: string; to?: string }
const RESULTS = { done: { state: 'done', word: 'Done' }, refused: { state: 'failed', word: 'Denied' }, failed: { state: 'caution', word: 'Failed' } } as const

const CHANGES: Partial<Record<string, string>> = { old: 'was', new: 'is now', added: 'gained', removed: 'lost' }

/** Lists the old and new values that the entry of an administrative change has. */
function Changes({ detail }: { detail: object }) {
  const { detail: values = {} } = detail as { detail?: Record<string, unknown> }
  const lines = Object.entries(values ?? {}).flatMap(([key, value]) => {
    const [, kind = '', field = ''] = /^(\w+)\.(.*?)(?:#\d+)?$/.exec(key) ?? []
    return CHANGES[kind] ? [{ key, order: field + (kind === 'old' || kind === 'removed' ? ' 1' : ' 2'), text: `${field} ${CHANGES[kind]} ${String(value)}` }] : []
  }).sort((a, b) => a.order.localeCompare(b.order))
  return lines.length > 0 && <details><summary>Changes</summary>{lines.map(({ key, text }) => <p key={key} className="quiet">{text}</p>)}</details>
}

export default function AuditPage() {
  const search: Search = useSearch({ strict: false })
  const go = useNavigate()
  const [typed, type] = useState<Search>(search)
  const verify = useMutation({ mutationFn: () => unwrap(gateway.GET('/v1/audit/verify')) })
  const save = useMutation({ mutationFn: async () => download('audit.jsonl', [await unwrap<Blob>(gateway.GET('/v1/audit/export', { params: { query: search }, parseAs: 'blob' }))]) })
  const { rows, ready, more } = usePages(['/v1/audit', search], (cursor, signal) => unwrap(gateway.GET('/v1/audit', { params: { query: { ...search, limit: 100, cursor } }, signal })))
  const verdict = verify.data
  const filter = (key: 'actor' | 'action' | 'target', label: string, placeholder: string) => <TextField value={typed[key] ?? ''} onChange={(value) => type({ ...typed, [key]: value })}><Label>{label}</Label><Input placeholder={placeholder} /></TextField>
  return (
    <Page title="Audit log" lead="All decisions and changes, newest first. Each entry contains the hash of the previous one."
      actions={<><Button isPending={save.isPending} onPress={() => save.mutate()}>Export these entries</Button><Button onPress={() => verify.mutate()} isDisabled={verify.isPending}>{verify.isPending ? 'Verifying …' : 'Verify integrity'}</Button></>}>
      {verdict && <p role="status">{verdict.valid ? <StatusBadge state="done" word={verdict.entries === 1 ? 'The only row is intact' : `All ${verdict.entries.toLocaleString('en')} rows are intact`} /> : <><StatusBadge state="failed" word="Verification failed" /> {verdict.firstBroken?.id}, row {verdict.firstBroken?.row}: {verdict.firstBroken?.why}</>}</p>}
      {verify.error && <p role="alert">{verify.error.message}</p>}
      {save.error && <p role="alert">{save.error.message}</p>}
      <Card title="Entries">
        <form onSubmit={(event) => { event.preventDefault(); void go({ to: '/audit', search: Object.fromEntries(Object.entries(typed).filter(([, value]) => value)) as never }) }}>
          <Toolbar>
            {filter('actor', 'Actor', 'user:carol')}{filter('action', 'Action', 'approval')}{filter('target', 'Target', '')}
            <div><label htmlFor="result">Result</label><select id="result" value={typed.result ?? ''} onChange={(event) => type({ ...typed, result: (event.target.value || undefined) as Result | undefined })}><option value="">Any</option><option value="done">Done</option><option value="refused">Denied</option><option value="failed">Failed</option></select></div>
            <div><label htmlFor="from">From</label><Day id="from" value={day(typed.from)} change={(date) => type({ ...typed, from: on(date, '00:00') })} /></div>
            <div><label htmlFor="to">Until</label><Day id="to" value={day(typed.to)} change={(date) => type({ ...typed, to: on(date, '23:59:59.999') })} /></div>
            <Button type="submit">Search</Button>
          </Toolbar>
        </form>
        <Table label="Entries" rows={rows} of={({ id }) => id} more={more} empty={ready ? 'No matching entries.' : '…'} columns={[
          { name: 'Actor', wraps: true, show: ({ actor }) => name(actor) || actor },
          { name: 'Action', show: ({ action }) => action },
          { name: 'Target', wraps: true, show: ({ target, run, detail }) => <>{run !== target && target}{run && <p className="quiet"><Link to="/runs/$id" params={{ id: run }} title={run}>{about({ id: run, labels: {} })}</Link></p>}<Changes detail={detail} /></> },
          { name: 'Result', show: ({ result, rule }) => <><StatusBadge small {...RESULTS[result]} />{rule && <p className="quiet">{describeRule(rule)}</p>}</> },
          { name: 'State of the call', show: ({ callState }) => callState && <StatusBadge small state={ACTION_STATES[callState][0]} word={ACTION_STATES[callState][1]} /> },
          { name: 'Time', figures: true, show: ({ at }) => <time dateTime={at} title={moment(at)}>{new Date(at).toLocaleString('en-GB')}</time> },
        ]} />
      </Card>
    </Page>
  )
}
