import { useState } from 'react'
import { formatExactJson, NUMBER_ADVICE, parseExactJson, parseNumber } from '../api/exactJson'
import { heading } from '../workflow/names'
import css from './Lists.module.css'
import { resolved, shape, type Schema } from './schema'

/** With `prose`, every free text takes several lines. */
interface Props { prose?: boolean; schema: Schema; root: Schema; label: string; value: unknown; needed?: boolean; change: (value: unknown) => void }

const TYPES: Record<string, string> = { date: 'date', email: 'email', uri: 'url', password: 'password', time: 'time' }

/** Renders a form field for each value in a schema. Empty fields are omitted from the result. */
export function SchemaField({ schema: given, root, label, value, needed, prose, change }: Props) {
  const schema = resolved(given, root)
  const kind = shape(schema)
  const title = schema.title ?? label
  const caption = <span>{title} {!needed && <i>optional</i>}</span>
  const hint = schema.description && <small>{schema.description}</small>
  const text = value === undefined || value === null ? '' : String(value)
  if (kind === 'group') {
    const now = (value ?? {}) as Record<string, unknown>
    const fields = Object.entries(schema.properties!).map(([key, part]) => (
      <SchemaField key={key} schema={part} root={root} prose={prose} label={heading(key)} needed={schema.required?.includes(key)} value={now[key]} change={(next) => {
        const { [key]: _, ...rest } = now
        change(next === undefined ? (Object.keys(rest).length > 0 || needed ? rest : undefined) : { ...now, [key]: next })
      }} />
    ))
    return label === '' ? <>{fields}</> : <fieldset className={css.group}><legend>{title}</legend>{hint}{fields}</fieldset>
  }
  if (kind === 'yes') return <label className={css.check}><input type="checkbox" checked={value === true} onChange={({ target }) => change(target.checked)} />{title}{hint}</label>
  if (kind === 'json') return <Json label={title} hint={schema.description} value={value} needed={needed} change={change} />
  return (
    <label className={css.field}>
      {caption}
      {kind === 'choice' ? (
        <select value={value === undefined ? '' : formatExactJson(value)} required={needed} onChange={({ target }) => change(target.value === '' ? undefined : parseExactJson(target.value))}>
          <option value="">{needed ? 'Select …' : 'None'}</option>
          {schema.enum!.map((one) => <option key={JSON.stringify(one)} value={formatExactJson(one)}>{String(one)}</option>)}
        </select>
      ) : kind === 'texts' ? (
        <textarea rows={3} required={needed} value={Array.isArray(value) ? value.join('\n') : ''} onChange={({ target }) => change(target.value === '' ? undefined : target.value.split('\n'))} />
      ) : kind === 'long' || (prose && kind === 'text' && !schema.format) ? (
        <textarea rows={Math.min(16, Math.max(kind === 'long' ? 4 : 1, text.split('\n').length + Math.floor(text.length / 80)))} required={needed} maxLength={schema.maxLength} value={text} onChange={({ target }) => change(target.value === '' ? undefined : target.value)} />
      ) : kind === 'text' ? (
        <input type={TYPES[schema.format ?? ''] ?? 'text'} required={needed} pattern={schema.pattern} minLength={schema.minLength} maxLength={schema.maxLength} value={text} onChange={({ target }) => change(target.value === '' ? undefined : target.value)} />
      ) : (
        <NumberInput schema={schema} value={value} needed={needed} change={change} />
      )}
      {kind === 'texts' && <small>One item per line</small>}
      {hint}
    </label>
  )
}

function findNumberError(text: string, schema: Schema): string {
  if (text.trim() === '') return ''
  if (parseNumber(text) === undefined) return NUMBER_ADVICE
  if (shape(schema) === 'whole' && !Number.isInteger(Number(text))) return 'Enter a whole number.'
  if (Number(text) < (schema.minimum ?? -Infinity)) return `Enter at least ${schema.minimum}.`
  return Number(text) > (schema.maximum ?? Infinity) ? `Enter at most ${schema.maximum}.` : ''
}

/** A text field, because the browser's number field rounds long numbers and drops commas silently. */
function NumberInput({ schema, value, needed, change }: Pick<Props, 'schema' | 'value' | 'needed' | 'change'>) {
  const [typed, setTyped] = useState('')
  const text = String(parseNumber(typed)) === String(value) ? typed : String(value ?? '')
  const error = findNumberError(text, schema)
  return <>
    <input ref={(input) => input?.setCustomValidity(error)} required={needed} value={text} aria-invalid={error !== '' || undefined} onChange={({ target }) => { setTyped(target.value); change(parseNumber(target.value)) }} />
    {error && <small role="alert">{error}</small>}
  </>
}

/** A field for any JSON value. */
export function Json({ label, hint, value, needed, change }: { label: string; hint?: string; value: unknown; needed?: boolean; change: (value: unknown) => void }) {
  const [text, setText] = useState(formatExactJson(value, 2))
  const [fault, setFault] = useState('')
  return (
    <label className={css.field}>
      <span>{label} {!needed && <i>optional</i>}</span>
      <textarea data-code rows={Math.min(14, Math.max(4, text.split('\n').length))} required={needed} spellCheck={false} value={text} aria-invalid={fault !== '' || undefined} onChange={({ target }) => {
        setText(target.value)
        try {
          change(target.value.trim() === '' ? undefined : parseExactJson(target.value))
          setFault('')
          target.setCustomValidity('')
        } catch (error) {
          setFault((error as Error).message)
          target.setCustomValidity('Enter valid JSON.')
        }
      }} />
      {fault ? <small role="alert">Invalid JSON: {fault}</small> : <small>{hint ?? 'JSON'}</small>}
    </label>
  )
}
