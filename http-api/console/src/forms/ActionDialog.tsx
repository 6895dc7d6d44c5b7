import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { isStale, useSeen, type Seen } from '../api/save'
import { formatFieldError } from '../ui/fieldError'
import { MultiPicker, Picker, type Choice } from '../ui/Picker'
import { heading } from '../workflow/names'
import {
  DialogButton,
  fieldErrorsOf,
  FormLayout,
  useCloseDialog,
  type DialogButtonProps,
  type SubmitProps,
} from './dialogs'
import { isAbout } from './draft'
import { SelectInput, TextInput } from './inputs'

/** A question of an `ActionDialog`. The gateway's errors about the request field of that name appear beside it. */
export interface Field<Name extends string = string> {
  name: Name
  label?: string
  hint?: string
  value?: string
  needed?: boolean
  /** Marks the field as required while another one has this value. */
  neededIf?: { field: string; is: string }
  lines?: number
  /** Marks a multi-line field as prose instead of code. */
  prose?: boolean
  options?: string[]
  /** Shows a picker. With `multiple`, the value has one line for each choice. */
  choices?: readonly (Choice | string)[]
  multiple?: boolean
  allowCustom?: boolean
}

export type FormValues<Name extends string = string> = Record<Name, string>

interface ActionProps<Name extends string, Result, Resource> extends SubmitProps {
  fields?: Field<Name>[]
  /** The resource that the action changes. `send` receives it as it was when the dialog opened. */
  resource?: Resource
  send: (values: FormValues<Name>, seen: Seen<Resource>) => Promise<Result>
  done?: (result: Result) => unknown
  failed?: () => void
}

/** A button that asks for a confirmation and a few texts. Its dialog closes when the page shows the result. */
export function ActionDialog<Name extends string, Result, Resource = undefined>({
  button,
  look,
  ...action
}: DialogButtonProps & ActionProps<Name, Result, Resource>) {
  return (
    <DialogButton button={button} look={look} size="small">
      <ActionForm {...action} />
    </DialogButton>
  )
}

function ActionForm<Name extends string, Result, Resource = undefined>(props: ActionProps<Name, Result, Resource>) {
  const { fields: declared = [], resource, send, done, failed, ready = true, children, ...layout } = props
  const cache = useQueryClient()
  const close = useCloseDialog()
  const seen = useSeen(resource as Resource)
  const [typed, setTyped] = useState<Partial<FormValues<Name>>>({})
  const values = Object.fromEntries(
    declared.map(({ name, value = '' }) => [name, typed[name] ?? value]),
  ) as FormValues<Name>
  const fields = declared.map(({ neededIf, ...field }) =>
    neededIf ? { ...field, needed: values[neededIf.field as Name] === neededIf.is } : field,
  )
  // A picker takes typed text only on leaving it, so the gateway checks `neededIf` and the button stays enabled.
  const isReady = ready && declared.every(({ name, needed }) => !needed || values[name].trim() !== '')
  // Enter in a field would confirm a dialog that needs no input.
  const [focusesField] = useState(!isReady)
  const action = useMutation({
    mutationFn: () => send(values, seen),
    onSuccess: async (result) => {
      await done?.(result)
      await cache.invalidateQueries()
    },
    onError: (error) => {
      failed?.()
      if (isStale(error)) void cache.invalidateQueries()
    },
  })
  const invalid = fieldErrorsOf(action.error)
  const elsewhere = invalid.filter((error) => !fields.some(({ name }) => isAbout(error, `/${name}`)))
  const errors =
    action.error && invalid.length === 0
      ? [action.error.message]
      : elsewhere.map((error) => formatFieldError(error.pointer.slice(1), error))
  if (invalid.length > elsewhere.length) errors.push('Correct the marked fields.')
  return (
    <FormLayout
      {...layout}
      ready={isReady}
      focusesField={focusesField}
      errors={errors}
      isPending={action.isPending}
      onSubmit={() => action.mutate(undefined, { onSuccess: close })}
    >
      {children}
      {fields.map((field) => (
        <ActionField
          key={field.name}
          field={field}
          errors={invalid.filter((error) => isAbout(error, `/${field.name}`))}
          value={values[field.name]}
          onChange={(value) => setTyped({ ...typed, [field.name]: value })}
        />
      ))}
    </FormLayout>
  )
}

interface ActionFieldProps {
  field: Field
  errors: ReturnType<typeof fieldErrorsOf>
  value: string
  onChange: (value: string) => void
}

function ActionField({ field, errors, value, onChange }: ActionFieldProps) {
  const { label = heading(field.name), hint, needed, lines, options, choices, allowCustom } = field
  const error = errors.map((each) => formatFieldError(label, each).replace(/\.?$/, '.')).join(' ')
  const labels = { label, hint, error, optional: !needed && !options }
  if (choices && field.multiple) {
    return (
      <MultiPicker
        {...labels}
        options={choices}
        allowCustom={allowCustom}
        values={value.split('\n').filter(Boolean)}
        onChange={(chosen) => onChange(chosen.join('\n'))}
      />
    )
  }
  if (choices)
    return <Picker {...labels} options={choices} allowCustom={allowCustom} value={value} onChange={onChange} />
  if (options) return <SelectInput {...labels} options={options} value={value} onChange={onChange} />
  return (
    <TextInput
      {...labels}
      required={needed}
      rows={lines}
      kind={lines && !field.prose ? 'code' : 'prose'}
      value={value}
      onChange={onChange}
    />
  )
}
