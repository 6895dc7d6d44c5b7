import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { gateway, got, read } from '../api/gateway'
import { Aspect } from '../ui/Aspect'
import { Button } from '../ui/Button'
import { FormDialog } from '../ui/Form'
import css from './AgentPage.module.css'

interface Act { action: 'pause' | 'resume' | 'step' | 'edit' | 'drop'; key?: string; message?: string }
const STATES = { waiting: ['waits', 'Waits'], working: ['running', 'At work'], undelivered: ['failed', 'Not handled'] } as const

/** The messages that a session has not answered yet, and what an operator can do with them. */
export function Mailbox({ agent, session }: { agent: string; session: string }) {
  const path = { name: agent, session }
  const cache = useQueryClient()
  const box = useQuery(read('/v1/agents/{name}/sessions/{session}/mailbox', { path })).data
  const send = (body: Act) => got(gateway.POST('/v1/agents/{name}/sessions/{session}/mailbox', { params: { path }, body }))
  const act = useMutation({ mutationFn: send, onSettled: () => cache.invalidateQueries() })
  if (!box) return null
  return (
    <section className={css.mailbox} aria-label="Mailbox">
      <header><h2>{box.paused ? 'The mailbox is paused' : 'Mailbox'}</h2><Button onPress={() => act.mutate({ action: box.paused ? 'resume' : 'pause' })}>{box.paused ? 'Let it go on' : 'Pause'}</Button></header>
      {box.messages.length === 0 && <p className="quiet">No message waits.</p>}
      {box.messages.map(({ key, from, state, message, cut, why }) => (
        <article key={key}>
          <p><Aspect state={STATES[state][0]} word={STATES[state][1]} small /> {from && <span className="quiet">from {from}</span>}</p>
          <p className={css.words}>{message}</p>
          {why && <p className={css.fault}>{why}</p>}
          {state !== 'working' && <div className={css.acts}>
            <Button onPress={() => act.mutate({ action: 'step', key })}>{why ? 'Send again' : 'Let this one through'}</Button>
            <FormDialog button="Edit …" title="Edit the message" act="Keep it" fields={[{ name: 'message', label: 'Its words', needed: true, lines: 5, prose: true, ...(cut ? { hint: 'It is too long to be shown; this takes the place of all of it' } : { value: message }) }]} send={(filled) => send({ action: 'edit', key, ...filled })} />
            <FormDialog button="Drop …" title="Drop the message?" act="Drop it" stop fields={[]} send={() => send({ action: 'drop', key })}><p>The agent will not answer it, and its run says who dropped it.</p></FormDialog>
          </div>}
        </article>
      ))}
      {act.error && <p role="alert" className={css.fault}>{act.error.message}</p>}
    </section>
  )
}
