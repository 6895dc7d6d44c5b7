import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { Link, useParams } from '@tanstack/react-router'
import { lazy, Suspense, useMemo, useState, type ReactNode } from 'react'
import { gateway, unwrap, read, ApiError } from '../api/gateway'
import { diagnosis, workflowYaml } from '../api/reads'
import { Blocks, key } from '../blocks/Blocks'
import { useViewer } from '../api/viewer'
import { parseConsentWait } from '../connections/consent'
import { hasFaultedAtLimit, stopOf } from '../crews/stop'
import { taskAt } from '../crews/tasks'
import { ActionDialog } from '../forms/ActionDialog'
import { formatRequester } from '../pages/decision'
import { ResourceLink } from '../ui/ResourceLink'
import { Card } from '../ui/Table'
import { heading } from '../workflow/names'
import { describeCauses } from './causes'
import { ErrorPage, LoadingPage } from '../ui/Fallbacks'
import { Button, ButtonLink } from '../ui/Button'
import { CommandLine } from '../ui/CommandLine'
import { useNow } from '../ui/now'
import { formatCaller } from '../ui/plainWords'
import { BUILT_IN_NAMESPACE, describePurpose, isGenerated, isTask, labelRows, REPLAY_LABEL, taskValues } from '../ui/runs'
import { Page } from '../ui/Shell'
import { clock, span } from '../ui/time'
import { Value } from '../ui/Value'
import { every, read as parse, type Block } from '../workflow/tree'
import { closeSteps } from './closeSteps'
import { Advice, Diagnosis } from './Diagnosis'
import { describeLoss } from './loss'
import { MigrateButton } from './MigrateButton'
import { describeNotices } from './notices'
import { AgentMessages, ExternalCalls, Timeline } from './Panels'
import css from './RunPage.module.css'
import { ResolveOutcome } from './ResolveOutcome'
import { ResumeButton } from './ResumeButton'
import { states } from './states'
import { RunRecord, StepPanel } from './StepPanel'
import { useHistory } from './useHistory'
import { canRetry, isUndone, pointer, describeLease, describeStatus, type Run } from './describe'

// Most runs have no conversation, so the Markdown parser is loaded only when one is shown.
const CrewConversation = lazy(() => import('../crews/Conversation'))
const CrewResult = lazy(() => import('../crews/Result'))
const MemberCosts = lazy(() => import('../crews/MemberCosts'))
const RetryStoppedButton = lazy(() => import('../crews/RetryStoppedButton'))
const CrewTasks = lazy(() => import('../crews/CrewTasks'))
const RunTranscript = lazy(() => import('../conversation/RunTranscript'))
const RunConversation = lazy(() => import('../conversation/RunConversation'))
const ReplayActions = lazy(() => import('../replay/ReplayActions'))

const by = (starter: string) => { const who = formatRequester(starter); return who.startsWith('The ') || who.startsWith('An ') ? who.charAt(0).toLowerCase() + who.slice(1) : who }
const STARTS_CREW = /\b(namespace\W+crews|call\W+crew)\b/
const ENDED = ['completed', 'faulted', 'cancelled']

export default function RunPage() {
  const { id } = useParams({ strict: false }) as { id: string }
  return <RunLoader key={id} id={id} />
}

/** Loads the run without Suspense, which would delay both the page and the history request by 300 ms. */
function RunLoader({ id }: { id: string }) {
  const cache = useQueryClient()
  const query = read('/v1/runs/{id}', { path: { id } })
  const { data: run, error } = useQuery(query)
  const source = useQuery({ ...workflowYaml(run?.workflow ?? { namespace: '', name: '', version: '' }), enabled: !!run })
  const history = useHistory(id, run?.endedAt, () => void cache.invalidateQueries({ queryKey: query.queryKey }))
  const missing = error instanceof ApiError && error.problem.status === 404
  const found = useQuery({ ...diagnosis(id), enabled: missing }).data
  const loss = missing && describeLoss(found)
  if (loss) return <Page title="This run was lost in a database failover" lead={loss} actions={<ButtonLink href="/">Home</ButtonLink>}><p><Advice text={found?.next ?? ''} /></p></Page>
  // The run of a workflow that another team shares is shown without its diagram.
  const text = source.error instanceof ApiError && [403, 404].includes(source.error.problem.status) ? '' : source.data
  if (run && text !== undefined) return <RunView run={run} text={text} history={history} />
  const failure = error ?? source.error
  return failure ? <ErrorPage error={failure} reset={() => void cache.invalidateQueries()} /> : <LoadingPage />
}

function RunView({ run, text, history }: { run: Run; text: string; history: ReturnType<typeof useHistory> }) {
  const now = useNow()
  const workflow = useMemo(() => parse(text), [text])
  const asks = run.waitingFor.find(({ kind }) => kind === 'approval')
  const approval = useQuery({ ...read('/v1/approvals/{id}', { path: { id: asks?.id ?? '' } }), enabled: !!asks?.id }).data

  const blocks = useMemo(() => [...every(workflow.main)], [workflow])
  const steps = useMemo(() => closeSteps(history.steps, run), [history.steps, run])
  const stateOf = useMemo(() => states(workflow, steps), [workflow, steps])
  const [chosen, select] = useState<string | null>(null)
  // By default, select the step that the page title refers to.
  const here = run.error?.instance ?? run.waitingFor[0]?.task ?? run.currentTasks.at(-1) ?? ''
  const selected = blocks.find(({ path }) => key(path) === chosen) ?? blocks.filter((block) => here.startsWith(pointer(block))).at(-1) ?? blocks.at(-1)
  const notices = useMemo(() => describeNotices(history.events), [history.events])
  const { title, lead } = describeStatus(run, approval, now, notices.length > 0)
  const lost = run.waitingFor.filter(({ kind }) => kind === 'outcome')
  const ahead = run.waitingFor.find(({ kind }) => kind === 'queue')?.id
  const started = history.started
  const erasure = history.events.findLast(({ type }) => type === 'workflow.erased')
  const isBuiltIn = run.workflow.namespace === BUILT_IN_NAMESPACE
  const isJob = isBuiltIn && run.workflow.name === 'job'
  const replay = run.labels[REPLAY_LABEL]
  const isCrew = run.workflow.namespace === 'crews'
  const kind = run.subject?.kind
  const [wantsSteps, setWantsSteps] = useState(false)
  const showsSteps = !isGenerated(run) || wantsSteps
  const named = history.calls.flatMap(({ agent, target, what }) => (agent || target === 'conversation.say' ? (what as { conversation?: string } | null)?.conversation ?? [] : []))
  // The stream of the main conversation also has the words of the crews that a workflow starts.
  const conversations = [...new Set([...(isCrew || STARTS_CREW.test(text) ? ['main'] : []), ...named])].slice(0, 3)
  const modelCalls = (isJob || history.calls.some(({ model }) => model)) && <RunConversation run={run.id} isJob={isJob} events={history.events} />
  const spoken = conversations.map((name) => <CrewConversation key={name} run={run.id} name={name} endedAt={run.endedAt} events={history.events} />)
  const showStep = (task: string) => {
    const block = blocks.filter((each) => task.startsWith(pointer(each))).at(-1)
    if (block) select(key(block.path))
  }
  const note = (block: Block) => {
    const step = steps.get(pointer(block))
    return step && stateOf(block) !== 'skipped' ? span((step.to ?? now) - step.from) : null
  }
  return (
    <Page wide title={replay ? `Replay: ${title}` : title} lead={<>{describePurpose(run) && `${describePurpose(run)}. `}{lead}{describeCauses(run.causedBy) && ` It was caused by ${describeCauses(run.causedBy)}.`}</>} actions={!erasure && <RunActions run={run} approval={asks?.id} />}>
      {erasure && <p role="status" className={css.cut}>The content of this run was erased by {by(String(erasure.data.by))}. The record of its steps remains, and it cannot be retried or replayed.</p>}
      {!history.up && <p role="status" className={css.cut}>The gateway is not responding. This page shows the last known state and reconnects automatically.</p>}
      {replay && (
        <div className={css.replay}>
          <p><b>This run is a replay.</b> A recording answers its calls of gateway tools, so they have no effect, and no one is notified.</p>
          <ButtonLink look="main" href={`/runs/${encodeURIComponent(replay)}/comparison`}>Compare with the recording</ButtonLink>
        </div>
      )}
      {notices.map((notice) => <p key={notice} role="alert" className={css.cut}>{notice}</p>)}
      {ahead && <div className={css.command}><p>This run waits behind run <Link to="/runs/$id" params={{ id: ahead }}>{ahead}</Link>.</p></div>}
      {run.lease && <div className={css.command}><p role="status">{describeLease(run.lease)}</p></div>}
      {lost.map((hold) => <ResolveOutcome key={hold.id ?? hold.task} run={run} hold={hold} sent={history.calls.find(({ key }) => key === hold.id)?.what} />)}
      <Suspense>{spoken}{isJob && modelCalls}</Suspense>
      {isJob && !replay && run.labels.job && (
        <div className={css.command}>
          <p><b>Test a changed agent against this job.</b> No gateway tool or protected function is executed, but the agent’s other tools are.</p>
          <CommandLine words={['signalbox', 'suites', 'replay', run.labels.job, '--', 'YOUR_COMMAND']} />
        </div>
      )}
      <div className={css.layout}>
        <div className={css.side}>
          {isTask(run) && !erasure && taskValues(run).map(({ title: name, value }) => <Card key={name} title={name}><Value value={value} /></Card>)}
          <Suspense>{isCrew && run.status === 'completed' && run.output !== undefined && <CrewResult run={run.id} output={run.output} stop={stopOf(run)} />}</Suspense>
          <Suspense>
            {isCrew && <CrewTasks run={run} steps={steps} />}
            {isBuiltIn && !isJob && modelCalls}
            {(kind === 'agent' || kind === 'tool') && !erasure && (
              <Card title={kind === 'agent' ? 'Messages' : 'Call'} actions={<SessionLink run={run} />}><RunTranscript run={run} events={history.events} /></Card>
            )}
          </Suspense>
          {isGenerated(run) && <div><Button look="quiet" aria-expanded={showsSteps} onPress={() => setWantsSteps(!showsSteps)}>{showsSteps ? 'Hide' : 'Show'} the internal steps</Button></div>}
          {showsSteps && !workflow.main && <RunRecord run={run} events={history.events} />}
          {showsSteps && workflow.main && (
            <section className={css.board} aria-label="Steps" data-theme="dark">
              <Blocks list={workflow.main} start={`Started at ${clock(run.startedAt)}${started?.data.startedBy ? ` by ${by(String(started.data.startedBy))}` : ''}`} end={run.endedAt ? `Ended at ${clock(run.endedAt)}` : 'End'}
                selected={selected ? key(selected.path) : null} select={({ path }) => select(key(path))} state={stateOf} note={note} />
            </section>
          )}
          <Suspense>{!isBuiltIn && modelCalls}</Suspense>
        </div>
        <div className={css.side}>
          {!erasure && <Diagnosis id={run.id} status={run.status} compensated={isUndone(run)} find={showsSteps && workflow.main ? showStep : undefined} />}
          <Suspense>{conversations.length > 0 && <MemberCosts run={run} events={history.events} />}</Suspense>
          {showsSteps && selected && <StepPanel run={run} block={selected} state={stateOf(selected)} history={history} />}
          <ExternalCalls namesSteps={showsSteps} calls={history.calls.filter(({ target, model }) => !target.startsWith('conversation.') && !(isJob && model))} />
          {named.length === 0 && showsSteps && <AgentMessages calls={history.calls} workflow={run.workflow.name} />}
          <Timeline blocks={(showsSteps && workflow.main?.blocks) || []} history={history} run={run} state={stateOf} />
          <RunDetails run={run} />
        </div>
      </div>
    </Page>
  )
}

/** The actions that are available in the run's current state. */
function RunActions({ run, approval }: { run: Run; approval?: string }) {
  const cache = useQueryClient()
  const viewer = useViewer()
  const consent = run.waitingFor.map(({ id }) => parseConsentWait(id)).find((wait) => wait?.principal === viewer.principal)
  const path = { path: { id: run.id } }
  const onSettled = () => cache.invalidateQueries()
  const suspend = useMutation({ mutationFn: () => unwrap(gateway.POST('/v1/runs/{id}/suspend', { params: path, body: {} })), onSettled })
  const cancel = ({ reason }: { reason: string }) => unwrap(gateway.POST('/v1/runs/{id}/cancel', { params: path, body: { reason: reason.trim() || undefined } }))
  const retryFrom = useQuery({ ...diagnosis(run.id), enabled: canRetry(run) }).data?.retryFrom
  const retry = useMutation({ mutationFn: (task: string | undefined) => unwrap(gateway.POST('/v1/runs/{id}/retry', { params: path, body: task ? { task } : {} })), onSettled })
  const needsCheck = canRetry(run) && retry.error instanceof ApiError && retry.error.problem.code === 'resend_unconfirmed'
  const resend = () => unwrap(gateway.POST('/v1/runs/{id}/retry', { params: path, body: { task: retry.variables, resendUnknown: true } }))
  const error = suspend.error ?? retry.error
  const ended = ENDED.includes(run.status)
  // The error of a nested crew reaches its parent too, whose own limits are not the cause.
  const isStopped = run.workflow.namespace === 'crews' && hasFaultedAtLimit(run) && !!run.error?.instance.endsWith('/fault')
  const isCompensated = !!run.compensation?.cause
  const canMigrate = ['faulted', 'waiting', 'suspended'].includes(run.status) && run.workflow.namespace !== BUILT_IN_NAMESPACE && !isCompensated
  return (
    <>
      {error && <p role="alert" className={css.fault}>{error.message}</p>}
      <ButtonLink look="quiet" href={`/runs/${run.id}/compare`}>Compare …</ButtonLink>
      <Suspense>{!run.labels[REPLAY_LABEL] && <ReplayActions run={run} />}</Suspense>
      {canMigrate && !isStopped && <MigrateButton run={run} />}
      {run.status === 'suspended' ? <ResumeButton id={run.id} /> : !ended && <Button look="quiet" onPress={() => suspend.mutate()}>Pause</Button>}
      {!ended && (
        <ActionDialog button="Cancel run …" title="Cancel this run?" act="Cancel run" stop fields={[{ name: 'reason' }]} send={cancel}>
          <p>Completed steps are not undone unless the workflow defines compensation. A cancelled run cannot be resumed.</p>
        </ActionDialog>
      )}
      {canRetry(run) && <Button look={isStopped ? 'plain' : 'main'} isDisabled={retry.isPending} onPress={() => retry.mutate(undefined)}>{isStopped ? 'Retry' : 'Retry failed step'}</Button>}
      <Suspense>{isStopped && <RetryStoppedButton run={run} />}</Suspense>
      {canRetry(run) && retryFrom && <Button isDisabled={retry.isPending} onPress={() => retry.mutate(retryFrom)}>Retry from “{isGenerated(run) ? taskAt(retryFrom) : retryFrom.split('/').at(-1)}”</Button>}
      {needsCheck && (
        <ActionDialog button="Send it again …" title="Send the write again?" act="Send again" stop send={resend} done={retry.reset}>
          <p>Continue only if you have checked in the other system that the write had no effect. Otherwise it happens twice.</p>
        </ActionDialog>
      )}
      {consent && <ButtonLink look="main" href={`/connections?connect=${consent.server}`}>Connect {consent.server}</ButtonLink>}
      {approval && <ButtonLink look="main" href={`/approvals/${approval}`}>Review request</ButtonLink>}
    </>
  )
}

function SessionLink({ run: { subject, owner, startedAt } }: { run: Run }) {
  if (!subject?.name || !subject.session) return null
  const search = { session: subject.session, owner: owner?.principal, onBehalfOf: owner?.endUser, at: startedAt }
  return <Link to="/agents/$name" params={{ name: subject.name }} search={search as never}>Open the whole session</Link>
}

function RunDetails({ run }: { run: Run }) {
  const row = (name: string, value: ReactNode) => <div><dt>{name}</dt><dd>{value}</dd></div>
  return (
    <section className={css.panel}>
      <h2>Run details</h2>
      <dl className={css.values}>
        {row('ID', <code>{run.id}</code>)}
        {run.subject?.name && isGenerated(run) && row(heading(run.subject.kind), <ResourceLink kind={run.subject.kind} name={run.subject.name} />)}
        {run.owner?.endUser && row('Customer', run.owner.endUser)}
        {run.owner && row('Caller', formatCaller(run.owner.principal))}
        {!isGenerated(run) && row('Workflow', run.workflow.namespace === BUILT_IN_NAMESPACE ? `${run.workflow.name} ${run.workflow.version} (built in)` : <Link to="/workflows/$namespace/$name" params={{ namespace: run.workflow.namespace, name: run.workflow.name }}>{run.workflow.name} {run.workflow.version}</Link>)}
        {labelRows(run.labels).map(([name, value]) => <div key={name}><dt>{name}</dt><dd>{value}</dd></div>)}
        {(run.usage.inputTokens ?? 0) > 0 && row('Model calls', <Link to="/calls" search={{ run: run.id } as never}>Show in the call log</Link>)}
        {run.parent && row('Parent run', <Link to="/runs/$id" params={{ id: run.parent.run }}>{run.parent.run}</Link>)}
        {run.forkedFrom && row('Forked from', <Link to="/runs/$id" params={{ id: run.forkedFrom.run }}>{run.forkedFrom.run}</Link>)}
      </dl>
    </section>
  )
}
