import { useState } from 'react'
import { parseExactJson } from '../api/exactJson'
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
        <select value={value === undefined ? '' : JSON.stringify(value)} required={needed} onChange={({ target }) => change(target.value === '' ? undefined : JSON.parse(target.value))}>
          <option value="">{needed ? 'Select …' : 'None'}</option>
          {schema.enum!.map((one) => <option key={JSON.stringify(one)} value={JSON.stringify(one)}>{String(one)}</option>)}
        </select>
      ) : kind === 'texts' ? (
        <textarea rows={3} required={needed} value={Array.isArray(value) ? value.join('\n') : ''} onChange={({ target }) => change(target.value === '' ? undefined : target.value.split('\n'))} />
      ) : kind === 'long' || (prose && kind === 'text' && !schema.format) ? (
        <textarea rows={Math.min(16, Math.max(kind === 'long' ? 4 : 1, text.split('\n').length + Math.floor(text.length / 80)))} required={needed} maxLength={schema.maxLength} value={text} onChange={({ target }) => change(target.value === '' ? undefined : target.value)} />
      ) : kind === 'text' ? (
        <input type={TYPES[schema.format ?? ''] ?? 'text'} required={needed} pattern={schema.pattern} minLength={schema.minLength} maxLength={schema.maxLength} value={text} onChange={({ target }) => change(target.value === '' ? undefined : target.value)} />
      ) : (
        <input type="number" step={kind === 'whole' ? 1 : 'any'} required={needed} min={schema.minimum} max={schema.maximum} value={text} onChange={({ target }) => change(target.value === '' ? undefined : Number(target.value))} />
      )}
      {kind === 'texts' && <small>One item per line</small>}
      {hint}
    </label>
  )
}

/** A field for any JSON value. */
export function Json({ label, hint, value, needed, change }: { label: string; hint?: string; value: unknown; needed?: boolean; change: (value: unknown) => void }) {
  const [text, setText] = useState(value === undefined ? '' : JSON.stringify(value, null, 2))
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
