import { useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { read } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { useViewer } from '../api/viewer'
import { Notice } from '../ui/Notice'

/** Returns whether a run of the viewer waits for a connection. */
export function useAwaitsConnection(): boolean {
  const { principal } = useViewer()
  const may = usePermissions()
  const query = { waitingFor: 'connection', owner: principal, hidden: true, limit: 1 } as const
  return !!useQuery({ ...read('/v1/runs', { query }), enabled: may('run:read') }).data?.items.length
}

/** Tells the viewer that connecting an account sends the calls that wait for it. */
export function WaitingRuns() {
  return useAwaitsConnection() && (
    <Notice>
      <Link to="/runs" search={{ waitingFor: 'connection', hidden: 'true' } as never}>Some of your runs</Link> are waiting.
      Their calls are sent as soon as you <Link to="/connections">connect the account</Link>.
    </Notice>
  )
}
