const DAY_MS = 86_400_000

/** The lifetimes that the forms for keys offer, in days. */
export const LIFETIMES = [{ value: 'never', label: 'Never' }, ...[7, 30, 90, 365].map((days) => ({ value: String(days), label: `After ${days} days` }))]

export const expiryAfter = (days: string): string | undefined => (days === 'never' ? undefined : new Date(Date.now() + Number(days) * DAY_MS).toISOString())
