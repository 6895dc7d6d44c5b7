import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { Input, Label, TextField } from 'react-aria-components'
import { gateway, got, type Schemas } from '../api/gateway'
import { Aspect } from '../ui/Aspect'
import { Button } from '../ui/Button'
import css from './RunPage.module.css'
import { last, type Run } from './words'

type Outcome = Schemas['Resolution']['outcome']

/** Lets a user resolve a call with an unknown outcome after checking the target system. */
export function Settle({ run, hold }: { run: Run; hold: Schemas['WaitingFor'] }) {
  const cache = useQueryClient()
  const [reason, setReason] = useState('')
  const [asked, ask] = useState(false)
  const settle = useMutation({
    mutationFn: (outcome: Outcome) => got(gateway.POST('/v1/runs/{id}/resolve', { params: { path: { id: run.id } }, body: { task: hold.task, ...(hold.id && { call: hold.id }), outcome, reason: reason.trim() } })),
    onSettled: () => cache.invalidateQueries(),
  })
  const say = (outcome: Outcome) => (reason.trim() === '' ? ask(true) : settle.mutate(outcome))
  return (
    <section className={css.lost}>
      <Aspect state="unknown" word={false} />
      <div>
        <h2>Did “{last(hold.task)}” take effect?</h2>
        <p>Check the target system first{hold.id && <>. The idempotency key of the call is <code>{hold.id}</code></>}.</p>
        <TextField value={reason} onChange={setReason}><Label>Reason {asked && reason.trim() === '' && <span>describe how you verified the outcome</span>}</Label><Input /></TextField>
        <div className={css.acts}>
          <Button onPress={() => say('succeeded')}>Mark as succeeded</Button>
          <Button onPress={() => say('failed')}>Mark as failed</Button>
          <Button onPress={() => say('retry')}>Retry the call</Button>
        </div>
        {settle.error && <p role="alert" className={css.fault}>{settle.error.message}</p>}
      </div>
    </section>
  )
}
