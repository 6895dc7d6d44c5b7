import { useEffect, useState } from 'react'
import { queries } from './queries'
import { follow } from './stream'

const DEBOUNCE_MS = 400
const POLL_INTERVAL_MS = 5_000

/** Refetches queries when the gateway reports a change. Returns whether the gateway is reachable. */
export function useLive(): boolean {
  const [up, setUp] = useState(true)
  useEffect(() => {
    const stop = new AbortController()
    let due = 0
    const renew = () => { due = 0; void queries.invalidateQueries({ predicate: ({ queryKey: [path] }) => /^\/v1\/(runs|approvals|summary|agents)/.test(String(path)) }) }
    let was = true
    const onConnection = (now: boolean) => {
      if (now && !was) void queries.invalidateQueries()
      was = now
      setUp(now)
    }
    let asking = 0
    void follow('/v1/changes', { signal: stop.signal, onConnection, onEvents: () => { due ||= window.setTimeout(renew, DEBOUNCE_MS) } })
      // Fall back to polling when the change stream is not available.
      .then(() => { if (!stop.signal.aborted) asking = window.setInterval(renew, POLL_INTERVAL_MS) })
    return () => { stop.abort(); clearTimeout(due); clearInterval(asking) }
  }, [])
  return up
}
