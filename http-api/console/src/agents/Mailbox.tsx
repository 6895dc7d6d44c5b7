import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { gateway, unwrap, read } from '../api/gateway'
import { ActionDialog } from '../forms/ActionDialog'
import { StatusBadge } from '../ui/StatusBadge'
import { Button } from '../ui/Button'
import css from './AgentPage.module.css'
import { usePendingApprovals } from './usePendingApprovals'
import { useSessionOwner } from './useSessionOwner'

interface Act { action: 'pause' | 'resume' | 'step' | 'edit' | 'drop'; key?: string; message?: string }
const STATES = { waiting: ['waits', 'Queued'], working: ['running', 'Processing'], undelivered: ['failed', 'Undelivered'] } as const

/** Lists the messages that a session has not answered yet. Operators can deliver, edit or drop them. */
export function Mailbox({ agent, session }: { agent: string; session: string }) {
  const params = { path: { name: agent, session }, query: useSessionOwner() }
  const cache = useQueryClient()
  const box = useQuery(read('/v1/agents/{name}/sessions/{session}/mailbox', params)).data
  const send = (body: Act) => unwrap(gateway.POST('/v1/agents/{name}/sessions/{session}/mailbox', { params, body }))
  const act = useMutation({ mutationFn: send, onSettled: () => cache.invalidateQueries() })
  const approvals = usePendingApprovals(agent, session)
  const waits = useQuery(read('/v1/agents/{name}/sessions/{session}', params)).data?.waiting
  if (!box) return null
  return (
    <section className={css.mailbox} aria-label="Mailbox">
      <header><h2>{box.paused ? 'Mailbox (paused)' : 'Mailbox'}</h2><Button onPress={() => act.mutate({ action: box.paused ? 'resume' : 'pause' })}>{box.paused ? 'Resume' : 'Pause'}</Button></header>
      {box.messages.length === 0 && <p className="quiet">No queued messages.</p>}
      {box.messages.map(({ key, run, from, state, message, cut, why }) => (
        <article key={key}>
          <p>{state === 'working' && approvals.some((each) => each.run === run) ? <StatusBadge state="asks" word="Waiting for approval" small /> : waits?.some((it) => it.key === key && it.for === 'confirmation') ? <StatusBadge state="asks" word="Waiting for confirmation" small /> : <StatusBadge state={STATES[state][0]} word={STATES[state][1]} small />} {from && <span className="quiet">from {from}</span>}</p>
          <p className={css.words}>{message}</p>
          {why && <p className={css.fault}>{why}</p>}
          {state !== 'working' && <div className={css.acts}>
            <Button onPress={() => act.mutate({ action: 'step', key })}>{why ? 'Resend' : 'Deliver now'}</Button>
            <ActionDialog button="Edit message …" title="Edit message" act="Save" fields={[{ name: 'message', label: 'Message text', needed: true, lines: 5, prose: true, ...(cut ? { hint: 'The message is too long to display. Your text replaces the whole message.' } : { value: message }) }]} send={(filled) => send({ action: 'edit', key, ...filled })} />
            <ActionDialog button="Drop …" title="Drop this message?" act="Drop message" stop send={() => send({ action: 'drop', key })}><p>The agent will not receive the message. The run records that you dropped it.</p></ActionDialog>
          </div>}
        </article>
      ))}
      {act.error && <p role="alert" className={css.fault}>{act.error.message}</p>}
    </section>
  )
}
