/** Returns the path under which the gateway serves a bundled script, such as `/gw`. It is empty at the root. */
export const prefixOf = (script: string) => /^(.*)\/assets\/[^/]+$/.exec(new URL(script).pathname)?.[1] ?? ''

/** The gateway's path prefix. Every URL that does not pass through the router or the API client must begin with it. */
export const PREFIX = prefixOf(import.meta.url)

/** Returns whether the path is the prefix or lies below it. */
export const isUnder = (path: string, prefix = PREFIX) => `${path}/`.startsWith(`${prefix}/`)
