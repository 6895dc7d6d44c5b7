import { useQuery, useSuspenseQuery } from '@tanstack/react-query'
import { Link, useNavigate, useParams, useSearch } from '@tanstack/react-router'
import { lazy, Suspense, useState } from 'react'
import { randomId, gateway, unwrap, read, type Schemas } from '../api/gateway'
import { liveQuery } from '../drafts/api'
import { usePages } from '../operate/usePages'
import { Button, ButtonLink } from '../ui/Button'
import { DeleteDialog } from '../ui/DeleteDialog'
import { FormDialog } from '../ui/Form'
import { SaveWarnings } from '../ui/Notice'
import { Page } from '../ui/Shell'
import { moment } from '../ui/time'
import { heading } from '../workflow/names'
import { AgentDraftForm, AgentForm } from './AgentForm'
import css from './AgentPage.module.css'
import { AgentSpending } from './AgentSpending'
import { Chat } from './Chat'
import { Mailbox } from './Mailbox'
import { ToolPermissions } from './ToolPermissions'

const CheaperModelHint = lazy(() => import('../drafts/CheaperModelHint'))
const DraftCard = lazy(() => import('../drafts/DraftCard'))
const RequiredSuite = lazy(() => import('../drafts/RequiredSuite'))
const SaveToSuite = lazy(() => import('../suites/SaveToSuite'))

type Agent = Schemas['Agent']

export default function AgentPage() {
  const { name } = useParams({ strict: false }) as { name: string }
  const owner = { kind: 'agent' as const, name }
  const agent = useSuspenseQuery(liveQuery<Agent>(owner)).data
  const go = useNavigate()
  const [saved, setSaved] = useState<unknown>()
  return (
    <Page title={heading(name)} lead={agent ? [agent.role, agent.goal].filter(Boolean).join('. ') || agent.model : 'This agent is not live, so it cannot receive messages.'} actions={agent && <>
      <DeleteDialog kind="agent" name={name} done={() => go({ to: '/agents' })} remove={() => unwrap(gateway.DELETE('/v1/agents/{name}', { params: { path: { name } } }))} />
      <ButtonLink look="quiet" href={`/agents/${name}/versions`}>Versions</ButtonLink>
      <AgentForm agent={agent} done={setSaved} />
    </>}>
      <SaveWarnings saved={saved} />
      <Suspense><DraftCard key={name} owner={owner} isNew={!agent} edit={(draft) => <AgentDraftForm draft={draft} />} /></Suspense>
      {agent ? <LiveAgent agent={agent} /> : <Suspense><RequiredSuite owner={owner} /></Suspense>}
    </Page>
  )
}

function LiveAgent({ agent }: { agent: Agent }) {
  const { name } = agent
  const { session } = useSearch({ strict: false }) as { session?: string }
  const sessions = usePages(['/v1/agents/{name}/sessions', name], (cursor, signal) => unwrap(gateway.GET('/v1/agents/{name}/sessions', { params: { path: { name }, query: { limit: 10, cursor } }, signal })), 5_000)
  const go = useNavigate()
  const open = (next: string) => void go({ to: '/agents/$name', params: { name }, search: { session: next } as never })
  // Start a new session by default, because the latest one may belong to a workflow or to another user.
  const now = String(session ?? '')
  const isReplay = !!useQuery({ ...read('/v1/agents/{name}/sessions/{session}', { path: { name, session: now } }), enabled: now !== '', retry: false }).data?.replay
  return (
    <div className={css.pair}>
      <Chat key={now} agent={name} session={now} open={open} />
      <div>
        {now && !isReplay && <Mailbox agent={name} session={now} />}
        <h2>Tool permissions</h2>
        <ToolPermissions key={name} agent={agent} />
        <AgentSpending agent={name} />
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
  )
}
