import { useInfiniteQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { cost } from '../conversation/usage'
import { Notice } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { Card, Table } from '../ui/Table'
import { timestamp } from '../ui/time'
import { percent, resultOf } from './report'

const PAGE_SIZE = 5

/** Lists the model comparisons of a thread, if it has any. */
export default function ModelComparisonList({ thread }: { thread: string }) {
  const { data, error, hasNextPage, fetchNextPage } = useInfiniteQuery({
    queryKey: ['/v1/threads/{id}/model-comparisons', thread], staleTime: 0,
    queryFn: ({ pageParam: cursor, signal }) => unwrap(gateway.GET('/v1/threads/{id}/model-comparisons', { params: { path: { id: thread }, query: { limit: PAGE_SIZE, cursor } }, signal })),
    initialPageParam: undefined as string | undefined, getNextPageParam: ({ nextCursor }) => nextCursor,
    refetchInterval: ({ state }) => !!state.data?.pages[0]?.items.some(({ status }) => status === 'running') && 5_000,
  })
  const rows = data?.pages.flatMap(({ items }) => items) ?? []
  if (rows.length === 0) return error && <Notice>The model comparisons could not be loaded. {error.message}</Notice>
  return (
    <Card title="Model comparisons">
      <Table label="Model comparisons" rows={rows} of={({ id }) => id} empty="" more={hasNextPage ? () => void fetchNextPage() : undefined} columns={[
        { name: 'Model', wraps: true, show: ({ id, model }) => <Link to="/model-comparisons/$id" params={{ id }}>{model}</Link> },
        { name: 'Agreement', show: describeAgreement },
        { name: 'Cost', show: describeCost },
        { name: 'Started', show: ({ startedAt }) => timestamp(startedAt) },
      ]} />
    </Card>
  )
}

type Comparison = Schemas['ListedModelComparison']

const answered = ({ counts: { same = 0, reworded = 0, different = 0 } }: Comparison) => same + reworded + different

function describeAgreement(comparison: Comparison): string {
  const { status, agreement, counts: { error = 0, skipped = 0 } } = comparison
  if (status !== 'completed') return resultOf({ status, passed: false }).word
  if (!agreement || answered(comparison) === 0) return 'No turn was answered'
  return `${percent(agreement.rate)} of ${countOf(answered(comparison) + error, 'turn')}${skipped > 0 ? `, ${skipped.toLocaleString('en')} skipped` : ''}`
}

function describeCost(comparison: Comparison): string {
  const { candidate, recorded } = comparison
  if (answered(comparison) === 0) return 'None'
  return `${candidate.costMicros === undefined ? 'No price' : cost(candidate.costMicros)}${recorded.costMicros === undefined ? '' : ` (recorded: ${cost(recorded.costMicros)})`}`
}
