const LONG_DIGITS = /[\d.]{16}|\d[eE][+-]?\d{3}/
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g
/** Marks a string that stands for a number. It is random, so no data can imitate it. */
const MARK = `#${crypto.getRandomValues(new Uint32Array(3)).join('')}`
const MARKED = new RegExp(`"([\\d.eE+-]+)${MARK}"`, 'g')

/** A number whose digits JavaScript would change, such as a 64-bit ID or 12.50. It is sent back with the same digits. */
export class ExactNumber extends Number {
  constructor(readonly digits: string) {
    super(digits)
  }

  override toString(): string {
    return this.digits
  }

  toJSON(): unknown {
    return (JSON as { rawJSON?: (text: string) => unknown }).rawJSON?.(this.digits) ?? this.digits + MARK
  }
}

const significantDigits = (text: string): string => /[1-9](\d*[1-9])?/.exec(text.replace(/[eE].*|\./g, ''))?.[0] ?? ''

const isRounded = (text: string): boolean =>
  /^-?\d+$/.test(text) ? !Number.isSafeInteger(Number(text)) : significantDigits(text) !== significantDigits(String(Number(text)))

const isRewritten = (text: string): boolean => (/^-?\d+\.\d+$/.test(text) ? String(Number(text)) !== text : isRounded(text))

/** Parses JSON that holds users' data without rounding its numbers. The gateway's own figures, such as a score of 1.0, stay ordinary numbers. */
export const parseExactJson = (text: string): unknown => (LONG_DIGITS.test(text) ? parseKeeping(text, isRounded) : JSON.parse(text))

/** Parses JSON that a person writes or approves. It also keeps trailing zeros, as in 12.50. */
export const parseVerbatimJson = (text: string): unknown => parseKeeping(text, isRewritten)

function parseKeeping(text: string, needsDigits: (number: string) => boolean): unknown {
  const ordinary: unknown = JSON.parse(text)
  const marked = text.replace(STRING_OR_NUMBER, (it) => (!it.startsWith('"') && needsDigits(it) ? `"${it}${MARK}"` : it))
  if (marked === text) return ordinary
  return JSON.parse(marked, (_, value: unknown) => (typeof value === 'string' && value.endsWith(MARK) ? new ExactNumber(value.slice(0, -MARK.length)) : value))
}

/** Writes JSON with every digit, also in a browser that lacks `JSON.rawJSON`. */
export const formatExactJson = (value: unknown, indent?: number): string => (JSON.stringify(value, null, indent) ?? '').replace(MARKED, '$1')

export const NUMBER_ADVICE = 'Enter a number without commas or spaces, such as 1200.50.'

/** Reads a number that a person has typed. A comma is refused, because 1,200 has two meanings. */
export function parseNumber(text: string): number | ExactNumber | undefined {
  const json = text.trim().replace(/^\+(?=[\d.])/, '').replace(/^(-?\d+)\.$/, '$1').replace(/^(-?)0+(?=\d)/, '$1').replace(/^(-?)\./, (_, sign: string) => `${sign}0.`)
  return /^-?\d+(\.\d+)?([eE][+-]?\d+)?$/.test(json) ? (parseVerbatimJson(json) as number | ExactNumber) : undefined
}
