/** Writes a size in megabytes, gigabytes or terabytes, as the command line does. */
export function sizeInWords(bytes: number): string {
  const [unit, name] = bytes < 1e9 ? [1e6, 'MB'] : bytes < 1e12 ? [1e9, 'GB'] : [1e12, 'TB']
  return `${(bytes / unit).toFixed(1)} ${name}`
}

const HOUR = 3_600_000

/** Less than an hour of samples says little about a day. */
export const growthInWords = (bytesPerDay: number | undefined, sampledMillis: number): string =>
  bytesPerDay === undefined || sampledMillis < HOUR
    ? 'Not known yet'
    : `${bytesPerDay < 0 ? '−' : '+'}${sizeInWords(Math.abs(bytesPerDay))} a day`
