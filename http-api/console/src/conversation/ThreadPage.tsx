import { useQuery, useQueryClient } from '@tanstack/react-query'
import { useParams, useSearch } from '@tanstack/react-router'
import { lazy, Suspense } from 'react'
import { read } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { useHistory } from '../run/useHistory'
import { ButtonLink } from '../ui/Button'
import { ErrorPage, LoadingPage } from '../ui/Fallbacks'
import { formatCaller } from '../ui/plainWords'
import { isJobId } from '../ui/runs'
import { Page } from '../ui/Shell'
import { timestamp } from '../ui/time'
import css from './ConversationView.module.css'
import { ThreadView } from './ThreadView'
import { count, describeUsage } from './usage'
import { useThread } from './useThread'

const CompareModelButton = lazy(() => import('../evaluations/CompareModelButton'))
const ModelComparisonList = lazy(() => import('../evaluations/ModelComparisonList'))
const SaveToSuite = lazy(() => import('../suites/SaveToSuite'))

export default function ThreadPage() {
  const { id } = useParams({ strict: false }) as { id: string }
  const { call } = useSearch({ strict: false }) as { call?: string }
  return <Thread key={`${id} ${call}`} id={id} call={call === undefined ? undefined : String(call)} />
}

function Thread({ id, call }: { id: string; call?: string }) {
  const cache = useQueryClient()
  const may = usePermissions()
  const loaded = useThread(id, call)
  const { thread, error } = loaded
  const job = [thread?.items.find((each) => each.id === call), ...(thread?.items ?? [])].map((each) => each?.run ?? '').find(isJobId)
  const { events } = useHistory(job ?? '')
  // Only the list of threads has a line of the prompt.
  const preview = useQuery({ ...read('/v1/threads', { query: { thread: id, limit: 1 } }), enabled: !!thread && !thread.name }).data?.items[0]?.preview
  if (!thread) return error ? <ErrorPage error={error} reset={() => void cache.invalidateQueries()} /> : <LoadingPage />
  const isUnpriced = thread.costMicros === 0 && thread.items.some(({ priced }) => !priced)
  const totals = describeUsage({ ...thread, costMicros: isUnpriced ? undefined : thread.costMicros, estimated: thread.items.some((it) => it.estimated) })
  const actions = (
    <>
      {job && <ButtonLink href={`/runs/${encodeURIComponent(job)}`}>Open job</ButtonLink>}
      <ButtonLink href={`/calls?thread=${encodeURIComponent(JSON.stringify(thread.id))}`}>List calls</ButtonLink>
      <Suspense><SaveToSuite what="this thread" sources={{ threads: [thread.id] }} /><CompareModelButton thread={thread.id} /></Suspense>
    </>
  )
  return (
    <Page title={thread.name ?? preview ?? `Thread ${thread.id.slice(0, 8)}`} actions={actions}
      lead={`${count(thread.calls)} ${thread.calls === 1 ? 'call' : 'calls'} by ${formatCaller(thread.caller)} since ${timestamp(thread.createdAt)}. ${totals}`}>
      {may('thread:read') && <Suspense><ModelComparisonList thread={thread.id} /></Suspense>}
      <section className={css.sheet} aria-label="Messages"><ThreadView loaded={loaded} events={events} /></section>
    </Page>
  )
}
