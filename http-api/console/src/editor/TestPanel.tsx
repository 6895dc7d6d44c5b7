import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { gateway, got, Refusal, type Schemas } from '../api/gateway'
import { named } from '../run/compare'
import type { Happening } from '../run/history'
import { fault, last, pointer } from '../run/words'
import { Aspect } from '../ui/Aspect'
import { Button } from '../ui/Button'
import { Value } from '../ui/Value'
import { heading } from '../workflow/names'
import type { Block, Workflow } from '../workflow/tree'
import form from '../workflows/Lists.module.css'
import { beginning, type Schema } from '../workflows/schema'
import { Json, SchemaField } from '../workflows/SchemaForm'
import css from './Rehearsal.module.css'
import { asIn, type StandIn, type useRehearsal } from './useRehearsal'

type Asked = Schemas['Rehearsed']['asked'][number]
interface Props { trial: ReturnType<typeof useRehearsal>; workflow: Workflow; block: Block | null; /** A real run whose results can be reused. */ run?: string }

/** Tests the draft in a dry run. The run proceeds until it needs a mock result, and then asks for it. */
export default function Rehearsal({ trial: { given, give, played, current, play, isPending, error }, workflow, block, run }: Props) {
  const schema = (workflow.document.toJS() as { input?: { schema?: { document?: Schema } } } | null)?.input?.schema?.document
  const input = given.input ?? (schema && beginning(schema))
  // The fields keep their own state, so they are remounted when results are loaded from a run.
  const [taken, setTaken] = useState(0)
  const take = useMutation({
    mutationFn: () => got(gateway.GET('/v1/runs/{id}/history', { params: { path: { id: run! }, query: { limit: 500 } } })),
    onSuccess: (page) => { play(asIn((page as { items: Happening[] }).items)); setTaken(taken + 1) },
  })
  const step = block && current?.steps.get(pointer(block))
  const trouble = error ?? take.error
  const change = (next: unknown) => give({ ...given, input: next })
  return (
    <form className={`${form.form} ${css.trial}`} onSubmit={(event) => { event.preventDefault(); if (!isPending) play({ ...given, input }) }}>
      <div className={css.acts}>
        <Button type="submit" look="main">{played ? 'Run test again' : 'Run test'}</Button>
        {run && <Button onPress={() => take.mutate()}>Use results from a real run</Button>}
      </div>
      {trouble && <p role="alert" className={form.refusal}>{[trouble.message, ...(trouble instanceof Refusal ? (trouble.problem.errors ?? []) : []).map(({ message }) => message)].join(': ')}</p>}
      <div role="status">
        {current ? <Ending played={current} /> : <p className="quiet">{played ? 'The draft has changed since the last test.' : 'A test makes no calls, requests no approvals and skips waits. You supply a mock result for each call.'}</p>}
      </div>
      {step && <section className={css.part}><h2>{heading(block.name)}</h2><p className="quiet">Input</p><Value value={step.input} /><p className="quiet">Output</p><Value value={step.output} /></section>}
      {played?.asked.toReversed().map((asked) => {
        const own = given.standIns[named(asked.task)] ?? {}
        return <Answer key={`${taken} ${asked.wants} ${asked.task}`} asked={asked} given={own} give={(more) => give({ ...given, standIns: { ...given.standIns, [named(asked.task)]: { ...own, ...more } } })} />
      })}
      <div key={taken} className={css.part}>{schema ? <SchemaField schema={schema} root={schema} label="" value={input} needed change={change} /> : <Json label="Input" value={input} change={change} />}</div>
    </form>
  )
}

function Ending({ played: { status, output, error, asked, cut } }: { played: Schemas['Rehearsed'] }) {
  if (cut) return <><Aspect state="caution" word="Test stopped" /><p>The workflow is too long to test or contains an endless loop.</p></>
  if (status === 'completed') return <><Aspect state="done" word="Test completed" /><Value value={output} /></>
  if (error) return <><Aspect state="failed" word={error.instance ? `Failed at “${last(error.instance)}”` : 'Test failed'} /><p>{fault(error)}</p></>
  const open = asked.findLast(({ answered }) => !answered)
  return open ? <Aspect state="asks" word={`Enter a mock result for “${last(open.task)}”`} /> : <Aspect state="waits" word="With these mock results, the workflow waits forever" />
}

function Answer({ asked, given, give }: { asked: Asked; given: StandIn; give: (more: StandIn) => void }) {
  const step = last(asked.task)
  return (
    <div className={css.part}>
      {asked.wants === 'decision' && (
        <label className={form.field}><span>Decision at “{step}”</span>
          <select value={given.decision ?? ''} onChange={({ target }) => give({ decision: (target.value || undefined) as StandIn['decision'] })}>
            <option value="">Select …</option><option value="approve">Approved</option><option value="reject">Rejected</option><option value="nobody">Expired</option>
          </select>
        </label>
      )}
      {asked.wants === 'events' && <Json label={`Events for “${step}”`} hint='For example, [{"type": "order.paid", "data": {}}]' value={given.events} change={(events) => give({ events: events === undefined ? undefined : ([events].flat() as StandIn['events']) })} />}
      {asked.wants === 'result' && <>
        {given.status === undefined ? <Json label={`Result of “${step}”`} hint="JSON. Enter {} if the result does not matter." value={given.result} change={(result) => give({ result })} />
          : <label className={form.field}><span>Error status of “{step}”</span><input type="number" required min={400} max={599} defaultValue={given.status} onChange={({ target }) => give({ status: Number(target.value) })} /></label>}
        <label className={form.check}><input type="checkbox" checked={given.status !== undefined} onChange={({ target }) => give({ status: target.checked ? 503 : undefined })} />Make “{step}” fail</label>
      </>}
      <details><summary className="quiet">{asked.what}</summary><Value value={asked.with} /></details>
    </div>
  )
}
