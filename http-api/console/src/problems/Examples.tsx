import { useQuery } from '@tanstack/react-query'
import { lazy, Suspense, useState } from 'react'
import { read } from '../api/gateway'
import { diagnosis } from '../api/reads'
import { useViewer } from '../api/viewer'
import { formatMessage, type Run } from '../run/describe'
import { useHistory } from '../run/useHistory'
import SaveToSuite from '../suites/SaveToSuite'
import { Button, ButtonLink } from '../ui/Button'
import { Notice } from '../ui/Notice'
import { about, dollars } from '../ui/runs'
import { Card } from '../ui/Table'
import { span } from '../ui/time'
import { isDegradation, type ProblemDetail } from './describe'
import css from './Problems.module.css'

const RunTranscript = lazy(() => import('../conversation/RunTranscript'))

/** Shows an affected run beside one that went well. */
export function Examples({ problem }: { problem: ProblemDetail }) {
  const { failedRun, goodRun } = problem
  const title = isDegradation(problem) ? 'An affected example' : 'A failed example'
  return (
    <div className={css.pair}>
      {failedRun ? (
        <Example title={title} newest={failedRun} isAffected />
      ) : (
        <Card title={title}>
          <p>There is no affected run that you may read.</p>
        </Card>
      )}
      {goodRun ? (
        <Example title="A good example" newest={goodRun} />
      ) : (
        <Card title="A good example">
          <p>There is no comparable run that went well and that you may read.</p>
        </Card>
      )}
    </div>
  )
}

function Example({ title, newest, isAffected = false }: { title: string; newest: string; isAffected?: boolean }) {
  // A newer example must not replace the one that the user is reading.
  const [id] = useState(newest)
  const [isConfirmed, setConfirmed] = useState(false)
  const isPrivate = useIsPrivate(id)
  // A reading may be audited, so it is not repeated whenever some run changes.
  const options = { enabled: isConfirmed || isPrivate === false, staleTime: 'static' as const }
  const { data: run, error } = useQuery({ ...read('/v1/runs/{id}', { path: { id } }), ...options })
  const cause = useQuery({ ...diagnosis(id), ...options, enabled: options.enabled && isAffected }).data?.causes[0]
  const { events } = useHistory(options.enabled ? id : '')
  return (
    <Card
      title={title}
      lead={run && describeRun(run)}
      actions={
        <ButtonLink look="quiet" href={`/runs/${encodeURIComponent(id)}`}>
          Open run
        </ButtonLink>
      }
    >
      {isPrivate && !isConfirmed && (
        <>
          <p>This run may belong to a person, who can see that you have read it.</p>
          <Button onPress={() => setConfirmed(true)}>Show the example</Button>
        </>
      )}
      {error && <Notice>{error.message}</Notice>}
      {isAffected && events.some(({ type }) => type === 'workflow.retried') && (
        <p className="quiet">This run has been retried since it failed.</p>
      )}
      {run && options.enabled && (
        <Suspense>
          <RunTranscript run={run} events={events} />
        </Suspense>
      )}
      {cause && !run?.error && <Notice>{formatMessage(cause.why)}</Notice>}
      {run && <SaveExample run={run} />}
    </Card>
  )
}

/** Whether reading the run may open another person's conversation. It is undefined until that is known. */
function useIsPrivate(id: string): boolean | undefined {
  const viewer = useViewer()
  const readsOthers = viewer.separation === 'teams' && (viewer.administrator || viewer.auditor)
  const { data, isPending } = useQuery({
    ...read('/v1/runs', { query: { q: id, hidden: true } }),
    enabled: readsOthers,
    staleTime: 'static',
  })
  if (!readsOthers) return false
  if (isPending) return undefined
  const owner = data?.items.find((line) => line.id === id)?.owner?.principal
  return !owner || (owner.startsWith('user:') && owner !== viewer.principal)
}

function describeRun(run: Run): string {
  const duration = run.endedAt && span(Date.parse(run.endedAt) - Date.parse(run.startedAt))
  return [about(run), duration, run.usage.costMicros && dollars(run.usage.costMicros / 1e6)].filter(Boolean).join(', ')
}

function SaveExample({ run: { subject, owner, labels } }: { run: Run }) {
  if (subject?.kind === 'job' && labels.job) return <SaveToSuite what="this job" sources={{ jobs: [labels.job] }} />
  if (subject?.kind !== 'agent' || !subject.session) return null
  return (
    <SaveToSuite
      what="this session"
      sources={{ sessions: [`${subject.name}/${subject.session}`] }}
      owner={{ owner: owner?.principal, onBehalfOf: owner?.endUser }}
    />
  )
}
