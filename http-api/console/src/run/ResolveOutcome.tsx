import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { Input, Label, Text, TextField } from 'react-aria-components'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { StatusBadge } from '../ui/StatusBadge'
import { Button } from '../ui/Button'
import { isJob } from '../ui/runs'
import { Value } from '../ui/Value'
import css from './RunPage.module.css'
import { stepHeading, type Run } from './describe'

type Outcome = Schemas['Resolution']['outcome']

function parseResult(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return text
  }
}

/** Lets a user resolve a call with an unknown outcome after checking the target system. */
export function ResolveOutcome({ run, hold, sent }: { run: Run; hold: Schemas['WaitingFor']; sent: unknown }) {
  const cache = useQueryClient()
  const [reason, setReason] = useState('')
  const [result, setResult] = useState('')
  const [asked, ask] = useState(false)
  const settle = useMutation({
    mutationFn: (outcome: Outcome) => unwrap(gateway.POST('/v1/runs/{id}/resolve', { params: { path: { id: run.id } }, body: { task: hold.task, ...(hold.id && { call: hold.id }), outcome, reason: reason.trim(), ...(outcome === 'succeeded' && result.trim() !== '' && { result: parseResult(result) }) } })),
    // A refusal must not wait for the refetch, which includes a long poll.
    onSettled: () => void cache.invalidateQueries(),
  })
  const say = (outcome: Outcome) => (reason.trim() === '' ? ask(true) : settle.mutate(outcome))
  return (
    <section className={css.lost}>
      <StatusBadge state="unknown" word={false} />
      <div>
        <h2>Did “{isJob(run) ? hold.what : stepHeading(hold.task)}” take effect?</h2>
        {hold.keyUnknown
          ? <><p>The database was restored, and the original may have made this call under another idempotency key. Look for it in the target system by its arguments.</p><Value value={sent} /></>
          : <p>Check the target system first{hold.id && <>. The idempotency key of the call is <code>{hold.idempotencyKey ?? hold.id}</code></>}.</p>}
        <TextField value={reason} onChange={setReason}><Label>Reason {asked && reason.trim() === '' && <span>describe how you verified the outcome</span>}</Label><Input /></TextField>
        <TextField value={result} onChange={setResult}><Label>{isJob(run) ? 'Result for the agent' : 'Result for later steps and compensations'}, as text or JSON, if the call succeeded</Label><Input /><Text slot="description" className="quiet">It cannot be added later. Leave it empty only if nothing reads it.</Text></TextField>
        <div className={css.acts}>
          <Button onPress={() => say('succeeded')}>Mark as succeeded</Button>
          <Button onPress={() => say('failed')}>Mark as failed</Button>
          {!run.endedAt && !run.compensation?.cause && <Button onPress={() => say('retry')}>Retry the call</Button>}
        </div>
        {settle.error && <p role="alert" className={css.fault}>{settle.error.message}</p>}
      </div>
    </section>
  )
}
