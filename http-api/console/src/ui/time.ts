const MINUTE = 60_000
const HOUR = 60 * MINUTE
const DAY = 24 * HOUR

/** Formats a duration, for example "41 s", "3 h 04 min" or "2 days". */
export function span(ms: number): string {
  if (ms < 1_000) return `${Math.max(0, Math.round(ms))} ms`
  if (ms < 10_000) return `${(Math.floor(ms / 100) / 10).toLocaleString('en')} s`
  if (ms < MINUTE) return `${Math.floor(ms / 1_000)} s`
  if (ms < HOUR) return `${Math.floor(ms / MINUTE)} min`
  if (ms < DAY) return `${Math.floor(ms / HOUR)} h ${String(Math.floor((ms % HOUR) / MINUTE)).padStart(2, '0')} min`
  const days = Math.floor(ms / DAY)
  return `${days.toLocaleString('en')} ${days === 1 ? 'day' : 'days'}`
}

export const clock = (at: string) => new Date(at).toLocaleTimeString('en-GB')

const TIME_OF_DAY = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' })
const DATE = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' })

/** Formats a timestamp to the second, with the date unless it is today: "16:00:05" or "24 Dec, 16:00:05". */
export function timestamp(at: string, now = new Date()): string {
  const then = new Date(at)
  if (then.toDateString() === now.toDateString()) return TIME_OF_DAY.format(then)
  return `${DATE.format(then)}${then.getFullYear() === now.getFullYear() ? '' : ` ${then.getFullYear()}`}, ${TIME_OF_DAY.format(then)}`
}

/** Formats a timestamp relative to today, for example "16:00", "tomorrow at 9:30" or "24 December". */
export function moment(at: string, now = new Date()): string {
  const then = new Date(at)
  const midnight = (date: Date) => new Date(date.getFullYear(), date.getMonth(), date.getDate()).getTime()
  const days = Math.round((midnight(then) - midnight(now)) / DAY)
  const time = then.toLocaleTimeString('en-GB', { hour: '2-digit', minute: '2-digit' })
  if (days === 0) return time
  if (days === 1) return `tomorrow at ${time}`
  if (days === -1) return `yesterday at ${time}`
  return then.toLocaleDateString('en-GB', { day: 'numeric', month: 'long', year: then.getFullYear() === now.getFullYear() ? undefined : 'numeric' })
}

/** Converts between a timestamp and the value of a `datetime-local` field, which is in the browser's time zone. */
export const toLocalTime = (at?: string): string => (Number.isNaN(Date.parse(at ?? '')) ? '' : new Date(at!).toLocaleString('sv').replace(' ', 'T').slice(0, 16))
export const fromLocalTime = (value: string): string | undefined => (/^[1-9]\d{3}-/.test(value) ? new Date(value).toISOString() : undefined)
