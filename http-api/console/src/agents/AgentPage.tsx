import { useMutation, useQueries, useQuery, useQueryClient, useSuspenseQuery } from '@tanstack/react-query'
import { Link, useNavigate, useParams, useSearch } from '@tanstack/react-router'
import { useEffect, useRef, useState } from 'react'
import { Input, TextField } from 'react-aria-components'
import { randomId, gateway, unwrap, read, ApiError, type Schemas } from '../api/gateway'
import { me, summary } from '../api/reads'
import { usePages } from '../operate/usePages'
import { StatusBadge, type State } from '../ui/StatusBadge'
import { Button } from '../ui/Button'
import { FormDialog } from '../ui/Form'
import { Send } from '../ui/icons'
import { dollars } from '../ui/runs'
import { Page } from '../ui/Shell'
import { moment } from '../ui/time'
import { Value } from '../ui/Value'
import { heading, joinWords } from '../workflow/names'
import { AgentForm } from './AgentForm'
import css from './AgentPage.module.css'
import { Mailbox } from './Mailbox'
import { chatSimulation } from './simulation'
import { editedArguments, resultOf, stateOf, type Turn } from './transcript'
import { usePendingApprovals } from './usePendingApprovals'

type Agent = Schemas['Agent']

export default function AgentPage() {
  const { name } = useParams({ strict: false }) as { name: string }
  const { session } = useSearch({ strict: false }) as { session?: string }
  const agent = useSuspenseQuery(read('/v1/agents/{name}', { path: { name } })).data
  const sessions = usePages(['/v1/agents/{name}/sessions', name], (cursor, signal) => unwrap(gateway.GET('/v1/agents/{name}/sessions', { params: { path: { name }, query: { limit: 10, cursor } }, signal })), 5_000)
  const go = useNavigate()
  const open = (next: string) => void go({ to: '/agents/$name', params: { name }, search: { session: next } as never })
  // Start a new session by default, because the latest one may belong to a workflow or to another user.
  const now = String(session ?? '')
  return (
    <Page title={heading(name)} lead={[agent.role, agent.goal].filter(Boolean).join('. ') || agent.model} actions={<AgentForm agent={agent} />}>
      <div className={css.pair}>
        <Chat key={now} agent={name} session={now} open={open} />
        <div>
          {now && <Mailbox agent={name} session={now} />}
          <h2>Tool permissions</h2>
          <ToolPermissions agent={agent} />
          <Spending agent={name} />
          <h2 className={css.next}>Sessions</h2>
          <ul className={css.sessions}>{sessions.rows.map(({ session: each, lastAt }) => <li key={each}><Link to="/agents/$name" params={{ name }} search={{ session: each } as never} aria-current={each === now || undefined}>{each.length > 28 ? `…${each.slice(-8)}` : each}</Link> <span className="quiet">{moment(lastAt)}</span></li>)}</ul>
          <div className={css.acts}>
            <Button onPress={() => open(`console-${randomId().slice(0, 8)}`)}>New session</Button>
            {sessions.more && <Button look="quiet" onPress={sessions.more}>Show more</Button>}
            <FormDialog button="Open by name …" title="Open a session" act="Open" fields={[{ name: 'session', label: 'Session name', needed: true, hint: 'Workflows often use the run ID as the session name' }]} send={async (filled) => open(filled.session!.trim())} />
          </div>
        </div>
      </div>
    </Page>
  )
}

function Chat({ agent, session, open }: { agent: string; session: string; open: (session: string) => void }) {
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

const DECISIONS: { decision: 'allow' | 'ask' | 'deny'; state: State; how: string }[] = [{ decision: 'allow', state: 'done', how: 'Allowed' }, { decision: 'ask', state: 'asks', how: 'Requires approval' }, { decision: 'deny', state: 'failed', how: 'Denied' }]

/** Groups the agent's tools by the decision that the current policies would make for the signed-in user. */
function ToolPermissions({ agent: { name, tools = [] } }: { agent: Agent }) {
  const user = useQuery(me).data
  const said = useQueries({ queries: tools.slice(0, 40).map((tool) => ({
    queryKey: ['/v1/policies/simulate', user?.principal, user?.roles, name, tool], enabled: !!user, staleTime: 60_000, retry: false,
    queryFn: () => unwrap(gateway.POST('/v1/policies/simulate', { body: chatSimulation(user!, name, tool) })),
  })) })
  if (tools.length === 0) return <p className={css.none}>This agent has no tools.</p>
  const groups = DECISIONS.map((way) => ({ ...way, tools: tools.filter((_, i) => said[i]?.data?.decision === way.decision) })).filter((group) => group.tools.length > 0)
  if (groups.length === 0) return <p className={css.none}>This agent can use {joinWords(tools)}.</p>
  return <dl className={css.may}>{groups.map(({ state, how, tools: which }) => <div key={how}><dt><StatusBadge state={state} word={how} small /></dt><dd>{which.map((tool, i) => <span key={tool}>{i > 0 && ', '}<Link to="/tools/$name" params={{ name: tool }}>{tool}</Link></span>)}</dd></div>)}</dl>
}

function Spending({ agent }: { agent: string }) {
  const today = useQuery(summary).data?.spentToday.find((each) => each.agent === agent)
  if (!today) return <p className="quiet">No spending today.</p>
  return <p className="quiet">Spent {dollars(today.money)}{today.budget?.limits.money ? ` of ${dollars(today.budget.limits.money)}` : ''} today on {today.calls} model {today.calls === 1 ? 'call' : 'calls'}.</p>
}
