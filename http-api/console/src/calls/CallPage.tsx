import { useQuery, useQueryClient } from '@tanstack/react-query'
import { useNavigate, useParams, useSearch } from '@tanstack/react-router'
import { useEffect } from 'react'
import { gateway, read, unwrap } from '../api/gateway'
import { useViewer } from '../api/viewer'
import { describeUsage } from '../conversation/usage'
import type { HistoryEvent } from '../run/history'
import { ButtonLink } from '../ui/Button'
import { ErrorPage, LoadingPage } from '../ui/Fallbacks'
import { Notice } from '../ui/Notice'
import { formatCaller } from '../ui/plainWords'
import { Page } from '../ui/Shell'
import { Card } from '../ui/Table'
import { timestamp } from '../ui/time'
import { Fields } from '../ui/Value'
import { mayOpenConversation } from './access'
import { conversationPath } from './locate'
import { describeFailure, explainEstimate, type ModelCall } from './status'

const MAX_HISTORY_PAGES = 20

/** Opens the conversation of a call at its turn. With `?details=true`, or without a conversation, it shows the entry of the call log. */
export default function CallPage() {
  const { id } = useParams({ strict: false }) as { id: string }
  const { details } = useSearch({ strict: false }) as { details?: boolean }
  const cache = useQueryClient()
  const go = useNavigate()
  const viewer = useViewer()
  const found = useQuery(read('/v1/model-calls', { query: { id, limit: 1 } }))
  const call = found.data?.items[0]
  const isReadable = !!call && mayOpenConversation(viewer, call)
  const history = useQuery({ queryKey: ['history of a call', id], enabled: isReadable && !!call.agent && !!call.run, retry: false, queryFn: () => historyUntil(call!) })
  const path = call && !history.isLoading && isReadable ? conversationPath(call, history.data ?? []) : undefined
  useEffect(() => {
    if (path && !details) void go({ href: path, replace: true })
  }, [path, details, go])
  if (found.error) return <ErrorPage error={found.error} reset={() => void cache.invalidateQueries()} />
  if (found.isSuccess && !call) {
    return <Page title="Call not found" lead={`The log has no call ${id}. It may still be in progress, or it was deleted.`} actions={<ButtonLink href="/calls">All calls</ButtonLink>}>{null}</Page>
  }
  if (!call || history.isLoading || (path && !details)) return <LoadingPage />
  const estimate = explainEstimate(call)
  const actions = (
    <>
      {call.run && isReadable && <ButtonLink href={`/runs/${encodeURIComponent(call.run)}`}>Open run</ButtonLink>}
      {path && <ButtonLink look="main" href={`/calls/${encodeURIComponent(id)}`}>Open messages</ButtonLink>}
    </>
  )
  return (
    <Page title={`Call of ${call.model}`} lead={`${timestamp(call.startedAt)}, by ${formatCaller(call.caller)}. ${call.status === 200 ? describeUsage(call) : describeFailure(call)}`} actions={actions}>
      {!isReadable && <Notice>The messages are private to {formatCaller(call.caller)}. You can see what the call cost and how it ended.</Notice>}
      {estimate && <Notice>{estimate}</Notice>}
      <Card title="Entry in the call log"><Fields value={call} /></Card>
    </Page>
  )
}

async function historyUntil({ run, startedAt }: ModelCall): Promise<HistoryEvent[]> {
  const events: HistoryEvent[] = []
  for (let page = 0; page < MAX_HISTORY_PAGES; page++) {
    const query = { after: events.at(-1)?.seq ?? 0, limit: 500 }
    const { items } = await unwrap(gateway.GET('/v1/runs/{id}/history', { params: { path: { id: run! }, query } })) as { items: HistoryEvent[] }
    events.push(...items)
    if (items.length === 0 || Date.parse(items.at(-1)!.time) > Date.parse(startedAt)) return events
  }
  return []
}
