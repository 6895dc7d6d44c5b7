import { formatExactJson } from '../api/exactJson'
import css from './ExactText.module.css'
import { holdsInvisible, revealInvisible, withVisibleCodes } from './invisible'
import { Notice } from './Notice'

/** More marks than this would slow the page down, so the codes become plain text. */
const MAX_MARKS = 2_000

/** Shows a command, a file's content or any other value in full, character for character. Invisible characters appear as their codes. */
export function ExactText({ value, tone }: { value: unknown; tone?: 'removed' | 'added' }) {
  const text = typeof value === 'string' ? value : formatExactJson(value, 2)
  if (text === '') return <span className="quiet">empty</span>
  const segments = revealInvisible(text)
  return (
    <pre className={css.exact} data-tone={tone}>
      {segments.length > MAX_MARKS ? withVisibleCodes(text) : segments.map((it, i) => ('code' in it ? <mark key={i}>{it.code}</mark> : it.text))}
    </pre>
  )
}

const TONES: Record<string, 'removed' | 'added'> = { old_string: 'removed', oldString: 'removed', new_string: 'added', newString: 'added' }

/** Shows the arguments of a local tool call under their own names. */
export function ExactArguments({ value }: { value: unknown }) {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return <ExactText value={value} />
  if (Object.keys(value).length === 0) return <span className="quiet">No arguments</span>
  return (
    <dl className={css.arguments}>
      {Object.entries(value).map(([name, inner]) => (
        <div key={name}><dt>{withVisibleCodes(name)}</dt><dd><ExactText value={inner} tone={Object.hasOwn(TONES, name) ? TONES[name] : undefined} /></dd></div>
      ))}
    </dl>
  )
}

/** Warns if arguments have invisible characters. With `repeat`, it also shows those arguments, for views that cannot mark them. */
export function InvisibleCharacterWarning({ value, repeat }: { value: unknown; repeat?: boolean }) {
  if (!holdsInvisible(value)) return null
  return (
    <div className={css.warning}>
      <Notice><p>The arguments contain invisible characters. They are marked with their codes{repeat && ' below'}.</p></Notice>
      {repeat && <ExactArguments value={Object.fromEntries(Object.entries(value as object).filter(holdsInvisible))} />}
    </div>
  )
}
