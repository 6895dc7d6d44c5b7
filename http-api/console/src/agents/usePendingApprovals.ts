import { useQueries, useQuery } from '@tanstack/react-query'
import { read } from '../api/gateway'
import { useSessionOwner } from './useSessionOwner'

/** Returns the approvals or connections that the session's current message waits for, with the run of each. */
export function usePendingApprovals(agent: string, session: string, awaited: 'approval' | 'connection' = 'approval') {
  const box = useQuery({ ...read('/v1/agents/{name}/sessions/{session}/mailbox', { path: { name: agent, session }, query: useSessionOwner() }), enabled: session !== '', retry: false, refetchInterval: ({ state }) => (state.data?.messages.length ? 1_500 : 5_000) }).data
  const ids = [...new Set(box?.messages.filter(({ state }) => state === 'working').map(({ run }) => run))]
  const runs = useQueries({ queries: ids.map((id) => ({ ...read('/v1/runs/{id}', { path: { id } }), retry: false, refetchInterval: 1_500 })) })
  return runs.flatMap(({ data }) => (data?.waitingFor ?? []).flatMap(({ kind, id, what }) => (kind === awaited && id ? [{ id, what, run: data!.id }] : [])))
}
