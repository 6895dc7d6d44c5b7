import { ExactNumber, formatExactJson } from '../api/exactJson'
import { heading } from '../workflow/names'
import { isWebAddress } from './invisible'
import css from './Value.module.css'

const LONG = 280
const SHORT = 120

/** Renders any JSON value as fields, lists and plain text. Text is never interpreted as markup. */
export function Value({ value, depth = 0, whole, links }: { value: unknown; depth?: number; links?: boolean; /** Does not shorten a long text. */ whole?: boolean }) {
  if (value === null || value === undefined || value === '') return <span className="quiet">empty</span>
  if (typeof value === 'boolean') return value ? 'yes' : 'no'
  if (value instanceof ExactNumber) return <span className={css.text}>{value.digits}</span>
  if (typeof value === 'number') return <>{value.toLocaleString('en', { maximumSignificantDigits: 21 })}</>
  if (typeof value === 'string') return whole || value.length <= LONG ? <span className={css.text} data-prose={value.length > LONG || undefined}>{value}</span> : (
    <details className={css.long}><summary>{value.slice(0, LONG)} …</summary><span className={css.text}>{value}</span></details>
  )
  if (depth > 3) return <Nested value={value} />
  if (Array.isArray(value)) return value.length === 0 ? <span className="quiet">none</span> : (
    <ol className={css.list}>{value.slice(0, 50).map((item, i) => <li key={i}><Value value={item} depth={depth + 1} whole={whole} links={links} /></li>)}{value.length > 50 && <li><Nested value={value.slice(50)} label={`and ${value.length - 50} more`} /></li>}</ol>
  )
  return <Fields value={value as object} depth={depth + 1} whole={whole} links={links} />
}

/** Further indentation would leave no room for text, so deeper values are shown as JSON, in a box that scrolls. */
function Nested({ value, label }: { value: unknown; label?: string }) {
  const text = formatExactJson(value)
  if (!label && text.length <= SHORT) return <code className={css.text}>{text}</code>
  return <details className={css.nested}><summary>{label ?? `${text.slice(0, SHORT)} …`}</summary><Raw value={value} /></details>
}

/** Whether a value needs most of a row, so that it moves below its name in a narrow place. */
const isWide = (value: unknown): boolean => (typeof value === 'string' || value instanceof ExactNumber ? String(value).length > 14 : typeof value === 'object' && value !== null)

export function Fields({ value, depth = 0, whole, links }: { value: object; whole?: boolean; depth?: number; /** Links the web address in each field named `url`. */ links?: boolean }) {
  const entries = Object.entries(value)
  if (entries.length === 0) return <span className="quiet">empty</span>
  return <dl className={css.fields} data-inner={depth > 0 || undefined}>{entries.map(([name, inner]) => <div key={name}><dt>{heading(name)}</dt><dd data-wide={isWide(inner) || undefined}>{links && name === 'url' && isWebAddress(inner) ? <a className={css.text} href={inner} target="_blank" rel="noreferrer">{inner}</a> : <Value value={inner} depth={depth} whole={whole} links={links} />}</dd></div>)}</dl>
}

/** Renders a value as formatted JSON. */
export function Raw({ value }: { value: unknown }) {
  // The element scrolls, so it must be reachable by keyboard.
  // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex
  return <pre className={css.raw} tabIndex={0}>{typeof value === 'string' ? value : formatExactJson(value, 2)}</pre>
}
