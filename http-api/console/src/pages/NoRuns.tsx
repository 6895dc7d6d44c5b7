import { useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { read } from '../api/gateway'
import { Button } from '../ui/Button'
import type { ListValues } from '../ui/listState'

/** Explains an empty list of runs. Model calls have a page of their own, so it points there if any exist or match the search. */
export function NoRuns({ search, showStandalone }: { search: ListValues; showStandalone: () => void }) {
  const calls = useQuery({ ...read('/v1/model-calls', { query: { id: search.q, limit: 1 } }), retry: false })
  const call = calls.data?.items[0]
  const isFiltered = Object.keys(search).some((name) => name !== 'orderBy')
  return (
    <>
      {search.q ? 'No name, label or ID of a run matches this search. ' : isFiltered ? 'No runs match these filters. ' : 'No workflow, crew or job has run yet. '}
      {call && search.q && <><Link to="/calls/$id" params={{ id: call.id }}>Open the model call with this ID.</Link> </>}
      {call && !search.q && <>Model calls are listed under <Link to="/calls">Calls</Link>. </>}
      {search.hidden !== 'true' && <>Standalone model calls, tool calls and agent messages are hidden. <Button onPress={showStandalone}>Show standalone calls</Button></>}
    </>
  )
}
