import type { Schemas } from '../api/gateway'

type Declared = { taint?: Schemas['ToolTaint'] }

/** Tells whether a tool or an override, as the gateway returns it, has trusted results. */
export const isTrusted = (stored: Declared | undefined): boolean => stored?.taint?.trusted ?? false

/** Returns the fields that change the trust and keep the other taint settings. An unchanged answer stores nothing. */
export const trustChange = (stored: Declared | undefined, trusted: boolean): Declared =>
  trusted === isTrusted(stored) ? {} : { taint: { ...stored?.taint, trusted } }

/** Returns the overrides of a service or server in which, of these items, exactly the chosen ones are trusted. */
export function withTrust<T extends Declared>(
  rules: Record<string, T> | undefined,
  items: string[],
  chosen: string[],
): Record<string, T | Declared> {
  const changed = items
    .filter((item) => chosen.includes(item) !== isTrusted(rules?.[item]))
    .map((item): [string, Declared] => [
      item,
      { ...rules?.[item], ...trustChange(rules?.[item], chosen.includes(item)) },
    ])
  return { ...rules, ...Object.fromEntries(changed) }
}
