import { useQuery, useSuspenseQuery } from '@tanstack/react-query'
import { Link, useNavigate, useParams, useSearch } from '@tanstack/react-router'
import { lazy, Suspense, useState } from 'react'
import { randomId, gateway, unwrap, read, type Schemas } from '../api/gateway'
import { deleteResource } from '../api/save'
import { useViewer } from '../api/viewer'
import { liveQuery } from '../drafts/api'
import { ActionDialog } from '../forms/ActionDialog'
import { usePages } from '../operate/usePages'
import { ActivityCard } from '../problems/Activity'
import { OpenProblems } from '../problems/ProblemList'
import { isUseOnly, ShareButton } from '../teams/Ownership'
import { Button, ButtonLink } from '../ui/Button'
import { DeleteDialog } from '../ui/DeleteDialog'
import { SaveWarnings } from '../ui/Notice'
import { formatCaller } from '../ui/plainWords'
import { Page } from '../ui/Shell'
import { moment } from '../ui/time'
import { heading } from '../workflow/names'
import { AgentDraftForm, AgentForm } from './AgentForm'
import css from './AgentPage.module.css'
import { AgentSpending } from './AgentSpending'
import { Chat } from './Chat'
import { Mailbox } from './Mailbox'
import { ToolPermissions } from './ToolPermissions'
import { useSessionOwner } from './useSessionOwner'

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
    <Page title={heading(name)} lead={agent ? [agent.role, agent.goal].filter(Boolean).join('. ') || agent.model : 'This agent is not live, so it cannot receive messages.'} actions={agent && !isUseOnly(agent) && <>
      <DeleteDialog kind="agent" name={name} done={() => go({ to: '/agents' })} resource={agent} remove={(seen) => deleteResource('/v1/agents/{name}', { params: { path: { name } } }, seen)} />
      <ShareButton {...owner} ownership={agent.ownership} />
      <ButtonLink look="quiet" href={`/agents/${name}/versions`}>Versions</ButtonLink>
      <AgentForm agent={agent} done={setSaved} />
    </>}>
      <SaveWarnings saved={saved} />
      <OpenProblems filter={{ agent: name }} />
      <Suspense>{!isUseOnly(agent) && <DraftCard key={name} owner={owner} isNew={!agent} edit={(draft) => <AgentDraftForm draft={draft} />} />}</Suspense>
      {agent ? <LiveAgent agent={agent} /> : <Suspense><RequiredSuite owner={owner} /></Suspense>}
      <ActivityCard by="agent" name={name} />
    </Page>
  )
}

function LiveAgent({ agent }: { agent: Agent }) {
  const { name } = agent
  const { session } = useSearch({ strict: false }) as { session?: string }
  const query = useSessionOwner()
  const { principal } = useViewer()
  const sessions = usePages(['/v1/agents/{name}/sessions', name], (cursor, signal) => unwrap(gateway.GET('/v1/agents/{name}/sessions', { params: { path: { name }, query: { limit: 10, cursor } }, signal })), 5_000)
  const go = useNavigate()
  const open = (next: string) => void go({ to: '/agents/$name', params: { name }, search: { session: next } as never })
  // Start a new session by default, because the latest one may belong to a workflow or to another user.
  const now = String(session ?? '').split('~')[0]!
  const isReplay = !!useQuery({ ...read('/v1/agents/{name}/sessions/{session}', { path: { name, session: now }, query }), enabled: now !== '', retry: false }).data?.replay
  return (
    <div className={css.pair}>
      <Chat key={JSON.stringify([now, query])} agent={name} session={now} open={open} />
      <div>
        {now && !isReplay && <Mailbox agent={name} session={now} />}
        <h2>Instructions</h2>
        {agent.instructions
          // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- The keyboard must be able to scroll long instructions.
          ? <section className={css.instructions} tabIndex={0} aria-label="The agent’s instructions">{agent.instructions}</section>
          : <p className={css.none}>{isUseOnly(agent) ? 'Only the agent’s team sees its instructions.' : 'This agent has no instructions. Select “Edit” to add them.'}</p>}
        <h2 className={css.next}>Tool permissions</h2>
        {isUseOnly(agent) ? <p className={css.none}>Only the agent’s team sees its tools.</p> : <ToolPermissions key={name} agent={agent} />}
        <AgentSpending agent={name} />
        <h2 className={css.next}>Sessions</h2>
        <ul className={css.sessions}>
          {sessions.rows.map(({ session: each, owner, lastAt }) => {
            const other = owner && (owner.principal !== principal || owner.endUser) ? { owner: owner.principal, onBehalfOf: owner.endUser } : {}
            const isOpen = each === now && other.owner === query.owner && other.onBehalfOf === query.onBehalfOf
            return (
              <li key={JSON.stringify([each, other])}>
                <Link to="/agents/$name" params={{ name }} search={{ session: each, ...other } as never} aria-current={isOpen || undefined}>{each.length > 28 ? `…${each.slice(-8)}` : each}</Link>
                {' '}<span className="quiet">{other.owner && `${other.onBehalfOf ?? formatCaller(other.owner)}, `}{moment(lastAt)}</span>
              </li>
            )
          })}
        </ul>
        <div className={css.acts}>
          <Button onPress={() => open(`console-${randomId().slice(0, 8)}`)}>New session</Button>
          {sessions.more && <Button look="quiet" onPress={sessions.more}>Show more</Button>}
          <ActionDialog button="Open by name …" title="Open a session" act="Open" fields={[{ name: 'session', label: 'Session name', needed: true, hint: 'Workflows often use the run ID as the session name' }]} send={async (filled) => open(filled.session!.trim())} />
          <Suspense>{now && !isReplay && <SaveToSuite what="this session" sources={{ sessions: [`${name}/${now.split('~')[0]}`] }} owner={query} />}</Suspense>
        </div>
        {!isUseOnly(agent) && <Suspense><RequiredSuite owner={{ kind: 'agent', name }} /><CheaperModelHint /></Suspense>}
      </div>
    </div>
  )
}
