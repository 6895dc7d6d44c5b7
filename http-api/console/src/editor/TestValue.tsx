import { useState } from 'react'
import { parseNumber } from '../api/exactJson'
import { Button } from '../ui/Button'
import { heading } from '../workflow/names'
import { partOf } from '../workflow/sample'
import { isStructured } from '../workflow/scalar'
import form from '../workflows/Lists.module.css'
import { Json, SchemaField } from '../workflows/SchemaForm'
import { withField, type TestField } from './testFields'

interface Props {
  label: string
  /** Says why there is nothing to enter. */
  empty: string
  fields: TestField[]
  value: unknown
  change: (value: unknown) => void
}

/** Edits an input or a mock result through the fields that matter, or on request as JSON. */
export function TestValue({ label, empty, fields, value, change }: Props) {
  const [asJson, setAsJson] = useState(false)
  return (
    <fieldset className={form.group}>
      <legend>{label}</legend>
      {asJson && <Json label="JSON" hint=" " value={value} change={change} />}
      {!asJson && fields.length === 0 && <p className="quiet">{empty}</p>}
      {!asJson &&
        fields.map(({ keys, schema }) => {
          const field = {
            label: heading(keys.filter((key) => typeof key === 'string').join(' ')),
            value: keys.reduce(partOf, value),
            change: (part: unknown) => change(withField(value, keys, part)),
          }
          const isTyped = schema.type || schema.enum || isStructured(field.value)
          const key = keys.join('.')
          return isTyped ? (
            <SchemaField key={key} {...field} schema={schema} root={schema} />
          ) : (
            <Untyped key={key} {...field} />
          )
        })}
      <div>
        <Button
          look="quiet"
          aria-label={`Edit as ${asJson ? 'fields' : 'JSON'}: ${label}`}
          onPress={() => setAsJson(!asJson)}
        >
          Edit as {asJson ? 'fields' : 'JSON'}
        </Button>
      </div>
    </fieldset>
  )
}

/** A field without a schema. Digits become a number, and true and false become truth values. */
function Untyped({ label, value, change }: Pick<Props, 'label' | 'value' | 'change'>) {
  const [text, setText] = useState(String(value ?? ''))
  function type(next: string) {
    setText(next)
    change(
      next === '' ? undefined : next === 'true' || next === 'false' ? next === 'true' : (parseNumber(next) ?? next),
    )
  }
  return (
    <label className={form.field}>
      <span>{label}</span>
      <input value={text} onChange={({ target }) => type(target.value)} />
    </label>
  )
}
