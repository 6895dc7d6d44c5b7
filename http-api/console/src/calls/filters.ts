export const FILTER_NAMES = ['id', 'team', 'person', 'key', 'model', 'endUser', 'agent', 'cache', 'status', 'thread', 'run', 'from', 'to'] as const

/** The filters in the URL of the call log. `status` is an HTTP status or `failed`. */
export type Filters = Partial<Record<(typeof FILTER_NAMES)[number], string>>

/** Returns the query parameters of `GET /v1/model-calls`. */
export function toQuery({ status, cache, ...others }: Filters) {
  return { ...others, ...(cache && { cache: cache as 'missed' }), ...(status === 'failed' ? { failed: true } : status ? { status: Number(status) } : {}) }
}

/** Converts between a timestamp and the value of a `datetime-local` field, which is in the browser's time zone. */
export const toLocalTime = (at?: string): string => (Number.isNaN(Date.parse(at ?? '')) ? '' : new Date(at!).toLocaleString('sv').replace(' ', 'T').slice(0, 16))
export const fromLocalTime = (value: string): string | undefined => (/^[1-9]\d{3}-/.test(value) ? new Date(value).toISOString() : undefined)
