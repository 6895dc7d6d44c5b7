import { useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { read } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { useViewer } from '../api/viewer'
import { Notice } from '../ui/Notice'
import { joinWords } from '../workflow/names'

/** Returns whether a run of the viewer waits for a connection. */
export function useAwaitsConnection(): boolean {
  const { principal } = useViewer()
  const may = usePermissions()
  const query = { waitingFor: 'connection', hidden: true, limit: 200 } as const
  return !!useQuery({ ...read('/v1/runs', { query }), enabled: may('run:read') }).data?.items.some(({ owner }) => owner?.principal === principal)
}

/** Tells the viewer that connecting an account sends the calls that wait for it. */
export function WaitingRuns() {
  const isWaiting = useAwaitsConnection()
  const connections = useQuery({ ...read('/v1/me/connections'), enabled: isWaiting }).data?.items ?? []
  const servers = connections.filter(({ waitingRuns }) => waitingRuns).map(({ server }) => server)
  return isWaiting && (
    <Notice>
      <Link to="/runs" search={{ waitingFor: 'connection', hidden: 'true' } as never}>Some of your runs</Link> are waiting{servers.length > 0 && ` for ${joinWords(servers)}`}.
      They continue as soon as you <Link to="/connections">connect the account</Link>.
    </Notice>
  )
}
