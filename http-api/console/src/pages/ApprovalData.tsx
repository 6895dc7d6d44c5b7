import type { Ref } from 'react'
import { InvisibleCharacterWarning } from '../ui/ExactText'
import { Fields } from '../ui/Value'
import forms from '../workflows/Lists.module.css'
import type { Schema } from '../workflows/schema'
import { SchemaField } from '../workflows/SchemaForm'
import css from './ApprovalsPage.module.css'
import type { Arguments } from './decision'

interface Props {
  schema: Schema
  values: Arguments
  /** Without it, all values are only shown. */
  onChange?: (values: Arguments) => void
  /** The gateway's reason for refusing each value. */
  errors?: Map<string, string>
  ref: Ref<HTMLFormElement>
}

export const editableFields = (schema: Schema) =>
  Object.entries(schema.properties ?? {}).filter(([, field]) => !field.readOnly)

/** Shows the data of an approval step, with a control for each field that its schema lets the approver edit. */
export function ApprovalData({ schema, values, onChange, errors, ref }: Props) {
  const editable = onChange ? editableFields(schema) : []
  const properties = Object.fromEntries(editable.map(([name, field]) => [name, withType(field, values[name])]))
  const fixed = Object.entries(values).filter(([name]) => !Object.hasOwn(properties, name))
  return (
    <form
      ref={ref}
      aria-label="Data"
      className={`${forms.form} ${css.data}`}
      onSubmit={(event) => event.preventDefault()}
    >
      {fixed.length > 0 && <Fields value={Object.fromEntries(fixed)} whole />}
      <SchemaField
        schema={{ properties, required: schema.required }}
        root={schema}
        label=""
        needed
        prose
        value={values}
        errors={errors}
        change={(next) => onChange?.(next as Arguments)}
      />
      <InvisibleCharacterWarning value={values} repeat />
    </form>
  )
}

/** A field that says nothing about its type is edited as text, unless it holds something else. A list of texts has one on each line. */
function withType(field: Schema, value: unknown): Schema {
  if (
    field.type === 'array' &&
    !field.items &&
    Array.isArray(value) &&
    value.length > 0 &&
    value.every((it) => typeof it === 'string' && !it.includes('\n'))
  )
    return { ...field, items: { type: 'string' } }
  const isUntyped = Object.keys(field).every((key) => key === 'title' || key === 'description')
  return isUntyped && typeof (value ?? '') === 'string' ? { ...field, type: 'string' } : field
}

/** Points at a field whose text could not be read, so that its previous value is not approved by mistake. */
export function isReadable(form: HTMLFormElement | null): boolean {
  const fields = [...(form?.querySelectorAll<HTMLInputElement>('input, textarea') ?? [])]
  return fields.find(({ validity }) => validity.customError || validity.badInput)?.reportValidity() ?? true
}
