const LONG_DIGITS = /\d{16}/

/** An integer that a JavaScript number would round, such as a 64-bit ID. It is sent back with the same digits. */
export class ExactInteger {
  constructor(readonly digits: string) {}

  toJSON(): unknown {
    return (JSON as unknown as { rawJSON: (text: string) => unknown }).rawJSON(this.digits)
  }
}

/** Parses JSON that holds users' data without rounding large integers. A browser that hides a value's source text still rounds them. */
export function parseExactJson(text: string): unknown {
  if (!LONG_DIGITS.test(text)) return JSON.parse(text)
  return JSON.parse(text, (_: string, value: unknown, context?: { source?: string }) => {
    const source = context?.source ?? ''
    return typeof value === 'number' && !Number.isSafeInteger(value) && /^-?\d+$/.test(source) ? new ExactInteger(source) : value
  })
}
