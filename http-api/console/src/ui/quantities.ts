/** Formats a count with its noun, for example "1 call" or "1,200 calls". */
export const countOf = (count: number, noun: string): string => `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`

/** Lists the first names and counts the rest, for example "a, b and 3 more". */
export const abridge = (names: string[], max: number): string =>
  names.slice(0, max).join(', ') + (names.length > max ? ` and ${(names.length - max).toLocaleString('en')} more` : '')

const ISO_DURATION = /^P(?:(\d+)Y)?(?:(\d+)M)?(?:(\d+)W)?(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?)?$/
const FIXED_UNITS = [['day', 86_400], ['hour', 3_600], ['minute', 60]] as const

const parts = (iso: string): number[] => (ISO_DURATION.exec(iso) ?? []).slice(1).map((part) => Number(part ?? 0))

/** Returns the seconds of an ISO 8601 duration that has no calendar units. */
export function secondsOf(iso: string): number {
  const [, , , days = 0, hours = 0, minutes = 0, seconds = 0] = parts(iso)
  return ((days * 24 + hours) * 60 + minutes) * 60 + seconds
}

/** Writes an ISO 8601 duration in its largest units: `PT720H` is "30 days". */
export function plainDuration(iso: string): string {
  const [years = 0, months = 0, weeks = 0] = parts(iso)
  const amounts: [number, string][] = [[years, 'year'], [months, 'month'], [weeks, 'week']]
  let rest = secondsOf(iso)
  for (const [unit, length] of FIXED_UNITS) {
    amounts.push([Math.floor(rest / length), unit])
    rest %= length
  }
  amounts.push([rest, 'second'])
  return amounts.filter(([amount]) => amount > 0).map(([amount, unit]) => countOf(amount, unit)).join(' ') || '0 seconds'
}

/** Writes an interval for use after "per", for example "minute" or "30 days". */
export const plainInterval = (iso: string): string => plainDuration(iso).replace(/^1 (\w+)$/, '$1')
