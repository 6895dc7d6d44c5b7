import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useEffect, useRef, useState } from 'react'
import { Input, TextField } from 'react-aria-components'
import { randomId, gateway, unwrap, read, ApiError } from '../api/gateway'
import { StatusBadge } from '../ui/StatusBadge'
import { Button } from '../ui/Button'
import { Send } from '../ui/icons'
import { moment } from '../ui/time'
import { Value } from '../ui/Value'
import { heading, joinWords } from '../workflow/names'
import css from './AgentPage.module.css'
import { editedArguments, resultOf, stateOf, type Turn } from './transcript'
import { usePendingApprovals } from './usePendingApprovals'

export function Chat({ agent, session, open }: { agent: string; session: string; open: (session: string) => void }) {
  const cache = useQueryClient()
  const query = read('/v1/agents/{name}/sessions/{session}', { path: { name: agent, session } })
  const { data: talk } = useQuery({ ...query, enabled: session !== '', retry: false, refetchInterval: ({ state }) => (state.data?.status === 'busy' ? 1_500 : 15_000) })
  const [draft, write] = useState('')
  const say = useMutation({
    mutationFn: ({ to, content }: { to: string; content: string }) => unwrap<unknown>(gateway.POST('/v1/agents/{name}/sessions/{session}/messages', { params: { path: { name: agent, session: to } }, body: { content } })),
    onSuccess: (_, { to }) => { write(''); if (to !== session) open(to) },
    onSettled: () => cache.invalidateQueries(),
  })
  const turns = talk?.transcript ?? []
  const approvals = usePendingApprovals(agent, session || (say.variables?.to ?? ''))
  const end = useRef<HTMLLIElement>(null)
  useEffect(() => { void end.current?.scrollIntoView({ block: 'nearest' }) }, [turns.length, say.isPending])
  return (
    <section className={css.talk} aria-label="Conversation">
      <ol aria-live="polite">
        {turns.length === 0 && !say.isPending && <li className={css.empty}>No messages yet. Send one to start the conversation.</li>}
        {turns.map((turn, i) => (turn.role === 'tool' ? null : turn.tool ? <ToolCall key={i} turn={turn} result={resultOf(turns, i)} /> : (
          <li key={i} className={css.said} data-you={turn.role === 'user' || undefined}>
            <p className="quiet">{turn.role === 'user' ? 'User' : heading(agent)}, {moment(turn.at)}</p>
            <div className={css.words}><Value value={data(turn.content)} /></div>
          </li>
        )))}
        {say.isPending && <><li className={css.said} data-you><p className="quiet">You, now</p><p className={css.words}>{say.variables.content}</p></li><li><StatusBadge state="running" word={`${heading(agent)} is working`} small /></li></>}
        {approvals.map(({ id, what }) => <li key={id}><StatusBadge state="asks" word={false} small /> Waiting for approval: <Link to="/approvals/$id" params={{ id }}>{what}</Link></li>)}
        {talk?.heldBy && <li><StatusBadge state="caution" word={`Blocked by ${talk.heldBy.replace(':', ' ')}`} small /></li>}
        <li ref={end} />
      </ol>
      {say.error && <p role="alert" className={css.fault}>{say.error instanceof ApiError ? say.error.message : 'The gateway did not respond. Try again.'}</p>}
      <form className={css.write} onSubmit={(event) => { event.preventDefault(); if (draft.trim()) say.mutate({ to: session || `console-${randomId().slice(0, 8)}`, content: draft.trim() }) }}>
        <TextField aria-label="Message" value={draft} onChange={write}><Input placeholder={`Message ${agent}`} /></TextField>
        <Button type="submit" look="main" icon aria-label="Send" isDisabled={say.isPending}><Send size={17} /></Button>
      </form>
    </section>
  )
}

/** Parses a message that contains JSON, so that it is shown as fields. */
function data(text: string): unknown {
  try {
    const value: unknown = /^[[{]/.test(text) ? JSON.parse(text) : text
    return value
  } catch {
    return text
  }
}

const short = (answer: unknown) => (typeof answer === 'object' && answer !== null ? `Returned ${Array.isArray(answer) ? `${answer.length} items` : joinWords(Object.keys(answer))}` : String(answer).slice(0, 140))

/** Shows a tool call in the transcript, with its arguments and result. */
function ToolCall({ turn, result }: { turn: Turn; result?: Turn }) {
  const said = result?.content ?? ''
  const edited = editedArguments(result)
  return (
    <li className={css.tool}>
      <StatusBadge state={stateOf(result)} word={false} small />
      <details>
        <summary><span><b>{heading((turn.tool ?? 'tool').split('.').at(-1)!)}</b>{short(data(said))}</span><code>{turn.tool}</code></summary>
        <div className={css.more}><p className="quiet">Arguments</p><Value value={data(turn.content)} />{edited && <><p className="quiet">Changed by an approver to</p><Value value={data(edited)} /></>}{result && <><p className="quiet">Result</p><Value value={data(said)} /></>}</div>
      </details>
    </li>
  )
}
