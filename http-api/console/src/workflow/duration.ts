/** The duration units that the form offers. */
export const UNITS = { days: 'D', hours: 'H', minutes: 'M', seconds: 'S' } as const
export type Unit = keyof typeof UNITS
export interface Time { amount: number; unit: Unit }

/** Parses `PT48H` or `{ hours: 48 }`. Returns null for an expression or a duration with several units. */
export function time(given: unknown): Time | null {
  if (typeof given === 'string') {
    const found = /^P(?:(\d+)(D)|T(\d+)([HMS]))$/.exec(given)
    const unit = found && (Object.keys(UNITS) as Unit[]).find((unit) => UNITS[unit] === (found[2] ?? found[4]))
    return found && unit ? { amount: Number(found[1] ?? found[3]), unit } : null
  }
  const parts = Object.entries((given ?? {}) as Record<string, unknown>)
  const [unit, amount] = parts[0] ?? []
  return parts.length === 1 && unit! in UNITS && typeof amount === 'number' ? { amount, unit: unit as Unit } : null
}

export const iso = ({ amount, unit }: Time) => (unit === 'days' ? `P${amount}D` : `PT${amount}${UNITS[unit]}`)
