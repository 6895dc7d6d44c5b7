import { useQueries, useQuery, useSuspenseQuery } from '@tanstack/react-query'
import { Link, useNavigate, useParams, useSearch } from '@tanstack/react-router'
import { lazy, Suspense, useState } from 'react'
import { randomId, gateway, unwrap, read, type Schemas } from '../api/gateway'
import { me, summary } from '../api/reads'
import { usePages } from '../operate/usePages'
import { StatusBadge, type State } from '../ui/StatusBadge'
import { Button, ButtonLink } from '../ui/Button'
import { DeleteDialog } from '../ui/DeleteDialog'
import { FormDialog } from '../ui/Form'
import { SaveWarnings } from '../ui/Notice'
import { dollars } from '../ui/runs'
import { Page } from '../ui/Shell'
import { moment } from '../ui/time'
import { heading, joinWords } from '../workflow/names'
import { AgentDraftForm, AgentForm } from './AgentForm'
import css from './AgentPage.module.css'
import { Chat } from './Chat'
import { Mailbox } from './Mailbox'
import { chatSimulation } from './simulation'

const CheaperModelHint = lazy(() => import('../drafts/CheaperModelHint'))
const DraftCard = lazy(() => import('../drafts/DraftCard'))
const RequiredSuite = lazy(() => import('../drafts/RequiredSuite'))
const SaveToSuite = lazy(() => import('../suites/SaveToSuite'))

type Agent = Schemas['Agent']

export default function AgentPage() {
  const { name } = useParams({ strict: false }) as { name: string }
  const { session } = useSearch({ strict: false }) as { session?: string }
  const agent = useSuspenseQuery(read('/v1/agents/{name}', { path: { name } })).data
  const sessions = usePages(['/v1/agents/{name}/sessions', name], (cursor, signal) => unwrap(gateway.GET('/v1/agents/{name}/sessions', { params: { path: { name }, query: { limit: 10, cursor } }, signal })), 5_000)
  const go = useNavigate()
  const [saved, setSaved] = useState<unknown>()
  const open = (next: string) => void go({ to: '/agents/$name', params: { name }, search: { session: next } as never })
  // Start a new session by default, because the latest one may belong to a workflow or to another user.
  const now = String(session ?? '')
  const isReplay = !!useQuery({ ...read('/v1/agents/{name}/sessions/{session}', { path: { name, session: now } }), enabled: now !== '', retry: false }).data?.replay
  return (
    <Page title={heading(name)} lead={[agent.role, agent.goal].filter(Boolean).join('. ') || agent.model} actions={<>
      <DeleteDialog kind="agent" name={name} done={() => go({ to: '/agents' })} remove={() => unwrap(gateway.DELETE('/v1/agents/{name}', { params: { path: { name } } }))} />
      <ButtonLink look="quiet" href={`/agents/${name}/versions`}>Versions</ButtonLink>
      <AgentForm agent={agent} done={setSaved} />
    </>}>
      <SaveWarnings saved={saved} />
      <Suspense><DraftCard key={name} owner={{ kind: 'agent', name }} edit={(draft) => <AgentDraftForm draft={draft} />} /></Suspense>
      <div className={css.pair}>
        <Chat key={now} agent={name} session={now} open={open} />
        <div>
          {now && !isReplay && <Mailbox agent={name} session={now} />}
          <h2>Tool permissions</h2>
          <ToolPermissions agent={agent} />
          <Spending agent={name} />
          <h2 className={css.next}>Sessions</h2>
          <ul className={css.sessions}>{sessions.rows.map(({ session: each, lastAt }) => <li key={each}><Link to="/agents/$name" params={{ name }} search={{ session: each } as never} aria-current={each === now || undefined}>{each.length > 28 ? `…${each.slice(-8)}` : each}</Link> <span className="quiet">{moment(lastAt)}</span></li>)}</ul>
          <div className={css.acts}>
            <Button onPress={() => open(`console-${randomId().slice(0, 8)}`)}>New session</Button>
            {sessions.more && <Button look="quiet" onPress={sessions.more}>Show more</Button>}
            <FormDialog button="Open by name …" title="Open a session" act="Open" fields={[{ name: 'session', label: 'Session name', needed: true, hint: 'Workflows often use the run ID as the session name' }]} send={async (filled) => open(filled.session!.trim())} />
            <Suspense>{now && !isReplay && <SaveToSuite what="this session" sources={{ sessions: [`${name}/${now}`] }} />}</Suspense>
          </div>
          <Suspense><RequiredSuite owner={{ kind: 'agent', name }} /><CheaperModelHint /></Suspense>
        </div>
      </div>
    </Page>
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
