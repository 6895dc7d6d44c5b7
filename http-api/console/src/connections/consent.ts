/** Reads the ID of a run's wait for a connection. */
export function parseConsentWait(id = ''): { server: string; principal: string } | undefined {
  const [, server, principal] = /^connection:([^/]+)\/(.+)$/.exec(id) ?? []
  return server && principal ? { server, principal } : undefined
}

/** Warns that connecting sends the calls of the runs that wait for the account. */
export function describeWaitingRuns(server: string, count: number): string {
  return count === 1
    ? `1 run is waiting for your account at ${server}. Connecting sends its call.`
    : `${count} runs are waiting for your account at ${server}. Connecting sends their calls.`
}

/** Reads the step of a consent that arrived without the session's cookie. Any other address is ignored. */
export function parseContinuation(path: string | null): { path: string; server?: string } | undefined {
  if (path && /^\/v1\/connections\/return\/\w[\w.-]*\?/.test(path)) return { path }
  const server = /^\/connect\/(\w[\w.-]*)(?:\?|$)/.exec(path ?? '')?.[1]
  return path && server ? { path, server } : undefined
}
