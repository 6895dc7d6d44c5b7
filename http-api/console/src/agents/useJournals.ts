import { useQueries } from '@tanstack/react-query'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { runOfOpenCalls, runsOfUnsuccessfulCalls, type Journals } from '../conversation/fromSession'
import type { Turn } from '../conversation/model'
import { journalCalls } from '../conversation/journal'
import type { HistoryEvent } from '../run/history'
import { useHistory } from '../run/useHistory'

const MAX_RUNS = 20
const MAX_PAGES = 20
const PAGE_SIZE = 500

/** Loads the tool calls of the runs that explain a transcript. Only the run with open calls is followed live. */
export function useJournals(turns: Turn[]): Journals {
  const open = runOfOpenCalls(turns) ?? ''
  const live = useHistory(open).events
  const unsuccessful = runsOfUnsuccessfulCalls(turns)
  const runs = [...new Set(unsuccessful)].slice(-MAX_RUNS)
  const loaded = useQueries({
    queries: runs.map((id) => ({
      // A run is read again after each further call that did not succeed.
      queryKey: ['journal-calls', id, unsuccessful.filter((run) => run === id).length],
      queryFn: async ({ signal }: { signal: AbortSignal }) => journalCalls(await fetchHistory(id, signal)),
      // A late answer can still settle a call.
      staleTime: 30_000,
      retry: false,
    })),
  })
  return { ...Object.fromEntries(runs.map((id, i) => [id, loaded[i]!.data ?? []])), [open]: journalCalls(live) }
}

async function fetchHistory(id: string, signal: AbortSignal): Promise<HistoryEvent[]> {
  const events: HistoryEvent[] = []
  for (let page = 0; page < MAX_PAGES; page++) {
    const query = { after: events.at(-1)?.seq, limit: PAGE_SIZE, modelContent: false }
    const request = gateway.GET('/v1/runs/{id}/history', { params: { path: { id }, query }, signal })
    const { items, nextCursor } = await unwrap(request) as Schemas['HistoryPage']
    events.push(...items as HistoryEvent[])
    if (!nextCursor) break
  }
  return events
}
