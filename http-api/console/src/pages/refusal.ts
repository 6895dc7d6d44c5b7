import { formatExactJson } from '../api/exactJson'
import type { Problem } from '../api/gateway'
import { formatFieldError } from '../ui/fieldError'
import { heading } from '../workflow/names'
import type { Arguments } from './decision'

/** The parts of a refusal that still apply. */
interface PlacedRefusal {
  /** The message for each control, by the name of its field. */
  fields: Map<string, string>
  /** The message that belongs below the buttons. */
  summary?: string
}

const isSame = (one: unknown, other: unknown) => formatExactJson(one) === formatExactJson(other)

const keysOf = (pointer: string): string[] =>
  pointer
    .replace(/^\/arguments(?=\/|$)/, '')
    .split('/')
    .slice(1)
    .map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'))

/**
 * Assigns the errors of a refused decision to the controls that they name. An error lasts until its value is changed.
 *
 * @param labels the label of each field that has a control
 */
export function placeRefusal(
  { detail, title, errors = [] }: Pick<Problem, 'detail' | 'title' | 'errors'>,
  sent: Arguments,
  current: Arguments,
  labels: Map<string, string>,
): PlacedRefusal {
  const isUnchanged = isSame(sent, current)
  const fields = new Map<string, string>()
  const others: string[] = []
  for (const { pointer, message } of errors) {
    const [key = '', ...inner] = keysOf(pointer)
    const label = labels.get(key)
    const path = [label ?? heading(key || 'data'), ...inner].join('/')
    const predicate = formatFieldError(path, { pointer: '', message })
    const sentence = predicate === message ? `${path}: ${message.replace(/\.?$/, '.')}` : predicate
    if (label === undefined) {
      if (isUnchanged) others.push(sentence)
    } else if (isSame(sent[key], current[key])) fields.set(key, `${fields.get(key) ?? ''} ${sentence}`.trim())
  }
  const summary = isUnchanged || fields.size > 0 ? [detail || title, ...others].join(' ') : undefined
  return { fields, summary }
}
