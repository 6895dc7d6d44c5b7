export const FILTER_NAMES = ['id', 'team', 'person', 'key', 'model', 'endUser', 'agent', 'cache', 'status', 'thread', 'run', 'from', 'to'] as const

/** The filters in the URL of the call log. `status` is an HTTP status or `failed`. */
export type Filters = Partial<Record<(typeof FILTER_NAMES)[number], string>>

/** Returns the query parameters of `GET /v1/model-calls`. */
export function toQuery({ status, cache, ...others }: Filters) {
  return { ...others, ...(cache && { cache: cache as 'missed' }), ...(status === 'failed' ? { failed: true } : status ? { status: Number(status) } : {}) }
}
