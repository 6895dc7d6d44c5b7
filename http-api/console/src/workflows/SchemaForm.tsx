import { useState } from 'react'
import { formatExactJson, NUMBER_ADVICE, parseExactJson, parseNumber, parseVerbatimJson } from '../api/exactJson'
import { heading } from '../workflow/names'
import css from './Lists.module.css'
import { resolved, shape, type Schema } from './schema'

/** With `prose`, every free text takes several lines. `error` is the gateway's reason for refusing the value, and `errors` has those for the fields of a group. */
interface Props { prose?: boolean; schema: Schema; root: Schema; label: string; value: unknown; needed?: boolean; error?: string; errors?: Map<string, string>; change: (value: unknown) => void }

const TYPES: Record<string, string> = { date: 'date', email: 'email', uri: 'url', password: 'password', time: 'time' }

/** Renders a form field for each value in a schema. Empty fields are omitted from the result. */
export function SchemaField({ schema: given, root, label, value, needed, prose, error, errors, change }: Props) {
  const schema = resolved(given, root)
  const kind = shape(schema)
  const title = schema.title ?? label
  const caption = <span>{title} {!needed && <i>optional</i>}</span>
  const hint = schema.description && <small>{schema.description}</small>
  const invalid = error !== undefined || undefined
  const refusal = invalid && <small role="alert">{error}</small>
  const text = value === undefined || value === null ? '' : String(value)
  if (kind === 'group') {
    const now = (value ?? {}) as Record<string, unknown>
    const fields = Object.entries(schema.properties!).map(([key, part]) => (
      <SchemaField key={key} schema={part} root={root} prose={prose} label={heading(key)} needed={schema.required?.includes(key)} value={now[key]} error={errors?.get(key)} change={(next) => {
        const { [key]: _, ...rest } = now
        change(next === undefined ? (Object.keys(rest).length > 0 || needed ? rest : undefined) : { ...now, [key]: next })
      }} />
    ))
    return label === '' ? <>{fields}</> : <fieldset className={css.group} data-refused={invalid}><legend>{title}</legend>{refusal}{hint}{fields}</fieldset>
  }
  if (kind === 'yes') return <label className={css.check}><input type="checkbox" aria-invalid={invalid} checked={value === true} onChange={({ target }) => change(target.checked)} />{title}{refusal}{hint}</label>
  if (kind === 'json') return <Json label={title} hint={schema.description} value={value} needed={needed} error={error} change={change} />
  return (
    <label className={css.field}>
      {caption}
      {kind === 'choice' ? (
        <select aria-invalid={invalid} value={value === undefined ? '' : formatExactJson(schema.enum!.find((one) => normalize(one) === normalize(value)) ?? value)} required={needed} onChange={({ target }) => change(target.value === '' ? undefined : parseVerbatimJson(target.value))}>
          <option value="">{needed ? 'Select …' : 'None'}</option>
          {schema.enum!.map((one) => <option key={JSON.stringify(one)} value={formatExactJson(one)}>{String(one)}</option>)}
        </select>
      ) : kind === 'texts' ? (
        <textarea aria-invalid={invalid} rows={3} required={needed} value={Array.isArray(value) ? value.join('\n') : ''} onChange={({ target }) => change(target.value === '' ? undefined : target.value.split('\n'))} />
      ) : kind === 'long' || (prose && kind === 'text' && !schema.format) ? (
        <textarea aria-invalid={invalid} rows={Math.min(16, Math.max(kind === 'long' ? 4 : 1, text.split('\n').length + Math.floor(text.length / 80)))} required={needed} maxLength={schema.maxLength} value={text} onChange={({ target }) => change(target.value === '' ? undefined : target.value)} />
      ) : kind === 'text' ? (
        <input aria-invalid={invalid} type={TYPES[schema.format ?? ''] ?? 'text'} required={needed} pattern={schema.pattern} minLength={schema.minLength} maxLength={schema.maxLength} value={text} onChange={({ target }) => change(target.value === '' ? undefined : target.value)} />
      ) : (
        <NumberInput schema={schema} value={value} needed={needed} error={error} change={change} />
      )}
      {['choice', 'texts', 'long', 'text'].includes(kind) && refusal}
      {kind === 'texts' && <small>One item per line</small>}
      {hint}
    </label>
  )
}

/** Drops trailing zeros, because 1.50 selects the choice 1.5. */
const normalize = (value: unknown): string => formatExactJson(parseExactJson(formatExactJson(value)))

function findNumberError(text: string, schema: Schema): string {
  if (text.trim() === '') return ''
  if (parseNumber(text) === undefined) return NUMBER_ADVICE
  if (shape(schema) === 'whole' && !Number.isInteger(Number(text))) return 'Enter a whole number.'
  if (Number(text) < (schema.minimum ?? -Infinity)) return `Enter at least ${schema.minimum}.`
  return Number(text) > (schema.maximum ?? Infinity) ? `Enter at most ${schema.maximum}.` : ''
}

/** A text field, because the browser's number field rounds long numbers and drops commas silently. */
function NumberInput({ schema, value, needed, error: refusal, change }: Pick<Props, 'schema' | 'value' | 'needed' | 'error' | 'change'>) {
  const [typed, setTyped] = useState('')
  const text = String(parseNumber(typed)) === String(value) ? typed : String(value ?? '')
  const fault = findNumberError(text, schema)
  const error = fault || refusal
  return <>
    <input ref={(input) => input?.setCustomValidity(fault)} required={needed} value={text} aria-invalid={!!error || undefined} onChange={({ target }) => { setTyped(target.value); change(parseNumber(target.value)) }} />
    {error && <small role="alert">{error}</small>}
  </>
}

/** A field for any JSON value. */
export function Json({ label, hint, value, needed, error: refusal, change }: { label: string; hint?: string; value: unknown; needed?: boolean; error?: string; change: (value: unknown) => void }) {
  const [text, setText] = useState(formatExactJson(value, 2))
  const [fault, setFault] = useState('')
  return (
    <label className={css.field}>
      <span>{label} {!needed && <i>optional</i>}</span>
      <textarea data-code rows={Math.min(14, Math.max(4, text.split('\n').length))} required={needed} spellCheck={false} value={text} aria-invalid={!!(fault || refusal) || undefined} onChange={({ target }) => {
        setText(target.value)
        try {
          change(target.value.trim() === '' ? undefined : parseVerbatimJson(target.value))
          setFault('')
          target.setCustomValidity('')
        } catch (error) {
          setFault((error as Error).message)
          target.setCustomValidity('Enter valid JSON.')
        }
      }} />
      {fault ? <small role="alert">Invalid JSON: {fault}</small> : refusal ? <small role="alert">{refusal}</small> : <small>{hint ?? 'JSON'}</small>}
    </label>
  )
}
