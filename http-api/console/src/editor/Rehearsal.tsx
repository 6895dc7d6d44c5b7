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
interface Props { trial: ReturnType<typeof useRehearsal>; workflow: Workflow; block: Block | null; /** A real run to take answers from. */ run?: string }

/** Tries the draft: it goes as far as it has answers, and asks for the next one. */
export default function Rehearsal({ trial: { given, give, played, current, play, isPending, error }, workflow, block, run }: Props) {
  const schema = (workflow.document.toJS() as { input?: { schema?: { document?: Schema } } } | null)?.input?.schema?.document
  const input = given.input ?? (schema && beginning(schema))
  // Fields keep what is typed in them, so they are made anew when all is taken from a run.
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
        <Button type="submit" look="main">{played ? 'Try again' : 'Try it'}</Button>
        {run && <Button onPress={() => take.mutate()}>With the answers of a real run</Button>}
      </div>
      {trouble && <p role="alert" className={form.refusal}>{[trouble.message, ...(trouble instanceof Refusal ? (trouble.problem.errors ?? []) : []).map(({ message }) => message)].join(': ')}</p>}
      <div role="status">
        {current ? <Ending played={current} /> : <p className="quiet">{played ? 'The draft has changed since it was tried.' : 'Nothing is called, nobody is asked, and waiting takes no time. You say what the outside answers.'}</p>}
      </div>
      {step && <section className={css.part}><h2>{heading(block.name)}</h2><p className="quiet">Came in</p><Value value={step.input} /><p className="quiet">Went out</p><Value value={step.output} /></section>}
      {played?.asked.toReversed().map((asked) => {
        const own = given.standIns[named(asked.task)] ?? {}
        return <Answer key={`${taken} ${asked.wants} ${asked.task}`} asked={asked} given={own} give={(more) => give({ ...given, standIns: { ...given.standIns, [named(asked.task)]: { ...own, ...more } } })} />
      })}
      <div key={taken} className={css.part}>{schema ? <SchemaField schema={schema} root={schema} label="" value={input} needed change={change} /> : <Json label="Input" value={input} change={change} />}</div>
    </form>
  )
}

function Ending({ played: { status, output, error, asked, cut } }: { played: Schemas['Rehearsed'] }) {
  if (cut) return <><Aspect state="caution" word="It was broken off" /><p>It goes on for longer than can be tried, or in a circle.</p></>
  if (status === 'completed') return <><Aspect state="done" word="It came to its end" /><Value value={output} /></>
  if (error) return <><Aspect state="failed" word={error.instance ? `It failed at “${last(error.instance)}”` : 'It failed'} /><p>{fault(error)}</p></>
  const open = asked.findLast(({ answered }) => !answered)
  return open ? <Aspect state="asks" word={`Say what happens at “${last(open.task)}”`} /> : <Aspect state="waits" word="With these answers it waits for ever" />
}

function Answer({ asked, given, give }: { asked: Asked; given: StandIn; give: (more: StandIn) => void }) {
  const step = last(asked.task)
  return (
    <div className={css.part}>
      {asked.wants === 'decision' && (
        <label className={form.field}><span>Decision at “{step}”</span>
          <select value={given.decision ?? ''} onChange={({ target }) => give({ decision: (target.value || undefined) as StandIn['decision'] })}>
            <option value="">Choose …</option><option value="approve">Approved</option><option value="reject">Rejected</option><option value="nobody">Nobody decides</option>
          </select>
        </label>
      )}
      {asked.wants === 'events' && <Json label={`Events for “${step}”`} hint='Such as [{"type": "order.paid", "data": {}}]' value={given.events} change={(events) => give({ events: events === undefined ? undefined : ([events].flat() as StandIn['events']) })} />}
      {asked.wants === 'result' && <>
        {given.status === undefined ? <Json label={`Answer to “${step}”`} hint="As JSON; {} if it does not matter" value={given.result} change={(result) => give({ result })} />
          : <label className={form.field}><span>Status with which “{step}” fails</span><input type="number" required min={400} max={599} defaultValue={given.status} onChange={({ target }) => give({ status: Number(target.value) })} /></label>}
        <label className={form.check}><input type="checkbox" checked={given.status !== undefined} onChange={({ target }) => give({ status: target.checked ? 503 : undefined })} />Let “{step}” fail</label>
      </>}
      <details><summary className="quiet">{asked.what}</summary><Value value={asked.with} /></details>
    </div>
  )
}
