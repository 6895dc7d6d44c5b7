import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { parseExactJson } from '../api/exactJson'
import { gateway, unwrap, ApiError, type Schemas } from '../api/gateway'
import { named } from '../run/compare'
import type { HistoryEvent } from '../run/history'
import { formatError, stepHeading, pointer } from '../run/describe'
import { StatusBadge } from '../ui/StatusBadge'
import { Button } from '../ui/Button'
import { Value } from '../ui/Value'
import type { DataFlow } from '../workflow/dataFlow'
import { heading } from '../workflow/names'
import { restoreDigits } from '../workflow/scalar'
import { every, type Block } from '../workflow/tree'
import form from '../workflows/Lists.module.css'
import { initialValue, type Schema } from '../workflows/schema'
import { Json, SchemaField } from '../workflows/SchemaForm'
import css from './TestPanel.module.css'
import { mocksFromHistory, type StandIn } from './mocks'
import { editableFields, readFields, withDeclaredTypes } from './testFields'
import { TestValue } from './TestValue'
import type { useTestRun } from './useTestRun'

type Asked = Schemas['Rehearsed']['asked'][number]
interface Props { trial: ReturnType<typeof useTestRun>; flow: DataFlow; block: Block | null; /** A real run whose results can be reused. */ run?: string }

/** A dry run stops after this many events, so it needs no later results. */
const MAX_EVENTS = 5000

async function readHistory(id: string): Promise<HistoryEvent[]> {
  const events: HistoryEvent[] = []
  while (events.length < MAX_EVENTS) {
    const query = { after: events.at(-1)?.seq ?? 0, limit: 500 }
    const { items } = parseExactJson(await unwrap(gateway.GET('/v1/runs/{id}/history', { params: { path: { id }, query }, parseAs: 'text' }))) as { items: HistoryEvent[] }
    if (items.length === 0) break
    events.push(...items)
  }
  return events
}

/** Tests the draft in a dry run. The run proceeds until it needs a mock result, and then asks for it. */
export default function TestPanel({ trial: { given, give, played, current, play, isPending, error }, flow, block, run }: Props) {
  const { workflow } = flow
  const schema = (restoreDigits(workflow.document.clone()).toJS() as { input?: { schema?: { document?: Schema } } } | null)?.input?.schema?.document
  const input = withDeclaredTypes(given.input, schema) ?? (schema && initialValue(schema))
  // The fields keep their own state, so they are remounted when results are loaded from a run.
  const [taken, setTaken] = useState(0)
  const take = useMutation({
    mutationFn: () => readHistory(run!),
    onSuccess: (events) => { play(mocksFromHistory(events)); setTaken(taken + 1) },
  })
  const step = block && current?.steps.get(pointer(block))
  const trouble = error ?? take.error
  const change = (next: unknown) => give({ ...given, input: next })
  // A result that was left empty is an empty object, so that the test goes on.
  const unanswered = (played?.asked ?? []).filter(({ wants, task }) => wants === 'result' && given.standIns[named(task)]?.result === undefined && given.standIns[named(task)]?.status === undefined)
  const standIns = { ...given.standIns, ...Object.fromEntries(unanswered.map(({ task }) => [named(task), { ...given.standIns[named(task)], result: {} }])) }
  return (
    <form className={`${form.form} ${css.trial}`} onSubmit={(event) => { event.preventDefault(); if (!isPending) play({ ...given, input, standIns }) }}>
      <div className={css.acts}>
        <Button type="submit" look="main">{played ? 'Run test again' : 'Run test'}</Button>
        {run && <Button onPress={() => take.mutate()}>Use results from a real run</Button>}
      </div>
      {trouble && <p role="alert" className={form.refusal}>{[trouble.message, ...(trouble instanceof ApiError ? (trouble.problem.errors ?? []) : []).map(({ message }) => message)].join(': ')}</p>}
      <div role="status">
        {current ? <TestResult played={current} /> : <p className="quiet">{played ? 'The draft has changed since the last test.' : 'A test makes no calls, requests no approvals and skips waits. You supply a mock result for each call.'}</p>}
      </div>
      {current?.warnings?.filter(() => current.status === 'waiting').map((it) => <p key={it} className="quiet">{it}</p>)}
      {step && <section className={css.part}><h2>{heading(block.name)}</h2><p className="quiet">Input</p><Value value={step.input} /><p className="quiet">Output</p><Value value={step.output} /></section>}
      {played?.asked.toReversed().map((asked) => {
        const own = given.standIns[named(asked.task)] ?? {}
        return <MockEditor key={`${taken} ${asked.wants} ${asked.task}`} asked={asked} flow={flow} given={own} give={(more) => give({ ...given, standIns: { ...given.standIns, [named(asked.task)]: { ...own, ...more } } })} />
      })}
      <div key={taken} className={css.part}>{schema ? <SchemaField schema={schema} root={schema} label="" value={input} needed change={change} /> : <TestValue label="Input" empty="No step reads a field of the input." fields={readFields(flow, null)} value={input} change={change} />}</div>
    </form>
  )
}

function TestResult({ played: { status, output, error, asked, cut } }: { played: Schemas['Rehearsed'] }) {
  if (cut) return <><StatusBadge state="caution" word="Test stopped" /><p>The workflow is too long to test or contains an endless loop.</p></>
  if (status === 'completed') return <><StatusBadge state="done" word="Test completed" /><Value value={output} /></>
  if (error) return <><StatusBadge state="failed" word={error.instance ? `Failed at “${stepHeading(error.instance)}”` : 'Test failed'} /><p>{formatError(error)}</p></>
  const open = asked.findLast(({ answered }) => !answered)
  return open ? <StatusBadge state="asks" word={`Enter a mock result for “${stepHeading(open.task)}”`} /> : <StatusBadge state="waits" word="With these mock results, the workflow waits forever" />
}

function MockEditor({ asked, flow, given, give }: { asked: Asked; flow: DataFlow; given: StandIn; give: (more: StandIn) => void }) {
  const step = stepHeading(asked.task)
  const block = [...every(flow.workflow.main)].find((it) => named(pointer(it)) === named(asked.task))
  return (
    <div className={css.part}>
      {asked.wants === 'decision' && (
        <label className={form.field}><span>Decision at “{step}”</span>
          <select value={given.decision ?? ''} onChange={({ target }) => give({ decision: (target.value || undefined) as StandIn['decision'], data: undefined })}>
            <option value="">Select …</option><option value="approve">Approved</option><option value="reject">Rejected</option><option value="nobody">Expired</option>
          </select>
        </label>
      )}
      {asked.wants === 'decision' && given.decision === 'approve' && <TestValue label={`Edits at “${step}”`} empty="The approver cannot change any value." fields={block ? editableFields(flow, block) : []} value={given.data} change={(data) => give({ data: Object.keys(data ?? {}).length > 0 ? (data as StandIn['data']) : undefined })} />}
      {asked.wants === 'events' && <Json label={`Events for “${step}”`} hint='For example, [{"type": "order.paid", "data": {}}]' value={given.events} change={(events) => give({ events: events === undefined ? undefined : ([events].flat() as StandIn['events']) })} />}
      {asked.wants === 'result' && <>
        {given.status === undefined ? <TestValue label={`Result of “${step}”`} empty="No step reads a field of this result, so it can stay empty." fields={block ? readFields(flow, block) : []} value={given.result} change={(result) => give({ result })} />
          : <label className={form.field}><span>Error status of “{step}”</span><input type="number" required min={400} max={599} defaultValue={given.status} onChange={({ target }) => give({ status: Number(target.value) })} /></label>}
        <label className={form.check}><input type="checkbox" checked={given.status !== undefined} onChange={({ target }) => give({ status: target.checked ? 503 : undefined })} />Make “{step}” fail</label>
      </>}
      <details><summary className="quiet">{asked.what}</summary><Value value={asked.with} /></details>
    </div>
  )
}
