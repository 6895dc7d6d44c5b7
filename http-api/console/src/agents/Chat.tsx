import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { Link, useSearch } from '@tanstack/react-router'
import { useRef, useState, type FormEvent } from 'react'
import { Input, TextField } from 'react-aria-components'
import { randomId, gateway, unwrap, read, ApiError } from '../api/gateway'
import { ConversationView } from '../conversation/ConversationView'
import { fromSession, isTruncated, restoreContent } from '../conversation/fromSession'
import { toolCalls, toPart, type Entry } from '../conversation/model'
import { Button } from '../ui/Button'
import { Send } from '../ui/icons'
import { Notice } from '../ui/Notice'
import { StatusBadge } from '../ui/StatusBadge'
import { heading } from '../workflow/names'
import css from './Chat.module.css'
import { SenderWait } from './SenderWait'
import { useJournals } from './useJournals'
import { useKeepInView } from './useKeepInView'
import { usePendingApprovals } from './usePendingApprovals'
import { exportedEvents, useSessionFiles } from './useSessionFiles'
import { useSessionOwner, type SessionOwner } from './useSessionOwner'

/** The conversation of one session, with a field for the next message. An empty `session` starts a new one. */
export function Chat({ agent, session, open }: { agent: string; session: string; open: (session: string) => void }) {
  const cache = useQueryClient()
  const { at } = useSearch({ strict: false }) as { at?: string }
  const query = useSessionOwner()
  const [draft, setDraft] = useState('')
  const say = useMutation({
    mutationFn: ({ to, content }: { to: string; content: string; after?: string }) =>
      unwrap<unknown>(gateway.POST('/v1/agents/{name}/sessions/{session}/messages', { params: { path: { name: agent, session: to } }, body: { content } })),
    onSuccess: (_, { to }) => {
      setDraft('')
      if (to !== session) open(to)
    },
    onSettled: () => cache.invalidateQueries(),
  })
  const name = session || (say.variables?.to ?? '')
  const { data, isLoading } = useQuery({
    ...read('/v1/agents/{name}/sessions/{session}', { path: { name: agent, session: name }, query }), enabled: name !== '', retry: false,
    refetchInterval: ({ state }) => (say.isPending || state.data?.status === 'busy' ? 1_500 : 15_000),
  })
  const exported = useMutation({ mutationFn: () => exportSession(agent, name, query) })
  const turns = restoreContent(data?.transcript ?? [], exported.data ?? [])
  const attached = useSessionFiles(agent, name, turns)
  const entries = fromSession(heading(agent), turns, useJournals(turns), attached.files, data?.waiting)
  const lastMessage = turns.findLast(({ role }) => role === 'user')?.at
  const unsent: Entry[] = say.isPending && say.variables.after === lastMessage ? [{ id: 'unsent', role: 'user', speaker: 'You', parts: [toPart(say.variables.content)] }] : []
  const shownApprovals = entries.flatMap(({ parts }) => toolCalls(parts).map(({ approval }) => approval))
  const approvals = usePendingApprovals(agent, name)
  const [connection] = usePendingApprovals(agent, name, 'connection')
  const focus = at && !say.variables ? entries.find((entry) => entry.role === 'assistant' && Date.parse(entry.at!) >= Date.parse(at))?.id : undefined

  const form = useRef<HTMLFormElement>(null)
  useKeepInView(form, !focus && (turns.length > 0 || say.isPending) ? `${turns.length} ${turns.at(-1)?.at} ${say.isPending}` : undefined)
  const send = (event: FormEvent) => {
    event.preventDefault()
    if (draft.trim() && !say.isPending) say.mutate({ to: name || `console-${randomId().slice(0, 8)}`, content: draft.trim(), after: lastMessage })
  }
  const error = say.error ?? exported.error ?? attached.error
  return (
    <section className={css.chat} aria-label="Session">
      {data?.replay && <Notice>This session belongs to <Link to="/runs/$id" params={{ id: data.replay }}>a replay</Link>, so it is read-only.</Notice>}
      {turns.length === 0 && !data?.replay && !say.isPending && <p className="quiet">{isLoading ? 'Loading …' : 'No messages yet. Send one to start the session.'}</p>}
      {turns.length > 0 && turns[0]!.role !== 'user' && <p className="quiet">This session is long, so only its newest messages are shown.</p>}
      <ConversationView entries={[...entries, ...unsent]} focus={focus} live />
      {turns.some(isTruncated) && <p><Button isDisabled={exported.isPending} onPress={() => exported.mutate()}>Load the full text of long messages</Button></p>}
      {attached.load && <p><Button onPress={attached.load}>Load images and files</Button></p>}
      {approvals.filter(({ id }) => !shownApprovals.includes(id)).map(({ id, what }) => (
        <p key={id}><StatusBadge state="asks" word={false} small /> Waiting for approval: <Link to="/approvals/$id" params={{ id }}>{what}</Link></p>
      ))}
      {data?.waiting?.filter((it) => it.for === 'confirmation' || it.for === 'client').map((it) => (
        <SenderWait key={it.waitId} agent={agent} session={name} wait={it} isOwn={!query.owner} />
      ))}
      {connection && <p><StatusBadge state="asks" word={false} small /> Waiting for an account to be connected: <Link to="/runs/$id" params={{ id: connection.run }}>Open the run</Link></p>}
      {say.isPending && approvals.length === 0 && !connection && !data?.waiting?.length && <p><StatusBadge state="running" word={`${heading(agent)} is working`} small /></p>}
      {data?.heldBy && <p><StatusBadge state="caution" word={`Blocked by ${data.heldBy.replace(':', ' ')}`} small /></p>}
      {error && <p role="alert" className={css.fault}>{error instanceof ApiError ? error.message : 'The gateway did not respond. Try again.'}</p>}
      {query.owner && <p className="quiet">This session belongs to {query.owner}{query.onBehalfOf && ` for ${query.onBehalfOf}`}. Select “New session” to message the agent.</p>}
      {!data?.replay && !query.owner && (
        <form ref={form} className={css.write} onSubmit={send}>
          <TextField aria-label="Message" value={draft} onChange={setDraft}><Input placeholder={`Message ${agent}`} /></TextField>
          <Button type="submit" look="main" icon aria-label="Send" isDisabled={say.isPending}><Send size={17} /></Button>
        </form>
      )}
    </section>
  )
}

async function exportSession(name: string, session: string, owner: SessionOwner): Promise<Record<string, unknown>[]> {
  const events: Record<string, unknown>[] = []
  for await (const event of exportedEvents(name, session, owner)) events.push(event)
  return events
}
