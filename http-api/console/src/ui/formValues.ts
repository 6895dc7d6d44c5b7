import { formatExactJson, parseExactJson } from '../api/exactJson'

/** Parses a number that is not negative. Empty text has no value, and any other text is an error, so a limit is never dropped unnoticed. */
export function parseAmount(label: string, text: string, form: 'decimal' | 'whole' = 'decimal'): number | undefined {
  const digits = text.trim().replace(/^\$\s*/, '')
  if (text.trim() === '') return undefined
  if ((form === 'whole' ? /^\d+$/ : /^(\d+(\.\d*)?|\.\d+)$/).test(digits)) return Number(digits)
  throw new Error(`“${label}” must be a ${form === 'whole' ? 'whole number such as 1000' : 'number such as 50 or 0.25'}, not “${text}”.`)
}

/** Formats a number for a field, without an exponent. */
export const amountText = (amount: number | undefined): string => amount?.toLocaleString('en', { useGrouping: false, maximumFractionDigits: 12 }) ?? ''

/** Derives the name of a resource from ordinary words: "Order helper" becomes `order-helper`. A valid name stays as it is. */
export function toIdentifier(text: string): string {
  const name = text.trim()
  if (/^[A-Za-z0-9._-]*$/.test(name)) return name
  const plain = name.toLowerCase().replaceAll('ß', 'ss').normalize('NFKD').replace(/[\p{M}'’]/gu, '')
  // Dropping the letters of another script would give a name that nobody meant, so the gateway refuses such a name.
  return plain.replace(/[^\p{L}\p{N}._]+/gu, '-').replace(/^-|-$/g, '') || name
}

/** Returns the text as the name of a resource, or throws an error that states the rule. */
export function parseName(label: string, text: string): string {
  const name = text.trim()
  if (/^[A-Za-z0-9._-]{1,128}$/.test(name) && !/^\.+$/.test(name)) return name
  throw new Error(name === '' ? `Fill in “${label}”.` : `“${label}” may have up to 128 letters, digits, dots, hyphens and underscores. “${name}” does not fit.`)
}

/** Returns the name, with a number after it if it is taken. */
export function freeName(base: string, taken: readonly (string | undefined)[]): string {
  let name = base
  for (let number = 2; taken.includes(name); number++) name = `${base}-${number}`
  return name
}

const READ_ONLY = ['name', 'version', 'digest', 'createdAt', 'warnings', 'source', 'shadowed', 'usage', 'unpricedModels', 'etag']

/** Returns a stored resource without the fields that the gateway adds. A form saves on top of it, which keeps the fields that it does not show. */
export const definitionOf = <T extends object>(stored: T | undefined): Partial<T> =>
  Object.fromEntries(Object.entries(stored ?? {}).filter(([key]) => !READ_ONLY.includes(key))) as Partial<T>

/** Parses user input as JSON and throws a readable error if it is invalid. */
export function json(text: string): unknown {
  if (text.trim() === '') return undefined
  try {
    return parseExactJson(text)
  } catch (error) {
    throw new Error(`Invalid JSON: ${(error as Error).message}`)
  }
}

export const splitList = (text: string) => text.split(/[\n,]/).map((part) => part.trim()).filter(Boolean)

const ADDED = ['name', 'version', 'digest', 'createdAt', 'health', 'etag']

/** Formats a resource as editable JSON, without the fields that the gateway adds. */
export const editable = (kept: object) => formatExactJson(Object.fromEntries(Object.entries(kept).filter(([key]) => !ADDED.includes(key))), 2)
