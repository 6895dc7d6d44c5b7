import { keepPreviousData, useQuery, useQueryClient } from '@tanstack/react-query'
import { Link, useParams } from '@tanstack/react-router'
import { gateway, read, unwrap } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { ButtonLink } from '../ui/Button'
import { ErrorPage, LoadingPage } from '../ui/Fallbacks'
import { RefreshError } from '../ui/RefreshError'
import type { Comparison } from './comparison'
import { ComparisonView } from './ComparisonView'

const REFRESH_MS = 3_000

export default function ReplayComparisonPage() {
  const { id } = useParams({ strict: false }) as { id: string }
  return <RunComparison key={id} id={id} />
}

function RunComparison({ id }: { id: string }) {
  const cache = useQueryClient()
  const run = useQuery(read('/v1/runs/{id}', { path: { id } }))
  const may = usePermissions()
  const isOpen = !run.data?.endedAt
  const { queryFn } = read('/v1/runs/{id}/comparison', { path: { id } })
  // A comparison can be large. Its key keeps it from being fetched again whenever any run changes.
  const compared = useQuery<Comparison>({
    queryKey: ['comparison', id, isOpen], queryFn: queryFn as never, enabled: !!run.data, placeholderData: keepPreviousData, refetchInterval: isOpen && REFRESH_MS,
  })
  const error = run.error ?? compared.error
  if (!compared.data) return error ? <ErrorPage error={error} reset={() => void cache.invalidateQueries()} /> : <LoadingPage />
  const isProvisional = isOpen || compared.isPlaceholderData
  // The view starts again when the replay ends, because its first divergence is known only then.
  return (
    <ComparisonView key={String(isProvisional)} comparison={compared.data} isOpen={isProvisional} about={<Origin comparison={compared.data} />}
      decide={may('run:start') ? (body) => unwrap(gateway.POST('/v1/runs/{id}/decisions', { params: { path: { id } }, body })) : undefined}
      actions={<ButtonLink href={`/runs/${encodeURIComponent(id)}`}>Open the replay’s run</ButtonLink>}>
      <RefreshError error={error} />
    </ComparisonView>
  )
}

function Origin({ comparison: { source, model } }: { comparison: Comparison }) {
  if (!source) return null
  const link = source.kind === 'thread' ? <Link to="/threads/$id" params={{ id: source.id }}>{source.id}</Link>
    : source.run ? <Link to="/runs/$id" params={{ id: source.run }}>{source.id}</Link> : source.id
  return <>This is a replay of the {source.kind} {link}, with {model === 'recorded' ? 'the recorded replies' : model === 'live' ? 'the live model' : model}.</>
}
