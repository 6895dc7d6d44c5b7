/** Reads the ID of a run's wait for a connection. */
export function parseConsentWait(id = ''): { server: string; principal: string } | undefined {
  const [, server, principal] = /^connection:([^/]+)\/(.+)$/.exec(id) ?? []
  return server && principal ? { server, principal } : undefined
}

/** Reads the step of a consent that arrived without the session's cookie. Any other address is ignored. */
export function parseContinuation(path: string | null): { path: string; server?: string } | undefined {
  if (path && /^\/v1\/connections\/return\/\w[\w.-]*\?/.test(path)) return { path }
  const server = /^\/connect\/(\w[\w.-]*)(?:\?|$)/.exec(path ?? '')?.[1]
  return path && server ? { path, server } : undefined
}
