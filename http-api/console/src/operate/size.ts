/** Writes a size in megabytes, gigabytes or terabytes, as the command line does. */
export function sizeInWords(bytes: number): string {
  const [unit, name] = bytes < 1e9 ? [1e6, 'MB'] : bytes < 1e12 ? [1e9, 'GB'] : [1e12, 'TB']
  return `${(bytes / unit).toFixed(1)} ${name}`
}

export const growthInWords = (bytesPerDay: number | undefined): string =>
  bytesPerDay === undefined
    ? 'Not known yet'
    : `${bytesPerDay < 0 ? '−' : '+'}${sizeInWords(Math.abs(bytesPerDay))} a day`
