import { useState, type ReactNode } from 'react'
import { Button } from '../ui/Button'
import { Add, Delete } from '../ui/icons'
import { MultiPicker, Picker, type Choice } from '../ui/Picker'
import { plainDuration } from '../ui/quantities'
import { valueAt, withValue, type Draft } from './draft'
import css from './Forms.module.css'
import { CheckInput, Labelled, SelectInput, TextInput } from './inputs'
import { useDraft, useField } from './ResourceDialog'

/** `at` is the JSON pointer of the value in the form's draft. An emptied field is removed from the draft. */
interface FieldProps {
  at: string
  label: string
  hint?: string
  required?: boolean
}

export function BoundText({ at, ...props }: FieldProps & { rows?: number; placeholder?: string }) {
  const { value = '', set, error } = useField<string>(at, props.label)
  return (
    <TextInput
      {...props}
      kind="prose"
      optional={!props.required}
      error={error}
      value={value}
      onChange={(text) => set(text || undefined)}
    />
  )
}

export function BoundNumber({
  at,
  min = 0,
  fraction,
  ...props
}: FieldProps & { min?: number; max?: number; fraction?: boolean }) {
  const { value, set, error } = useField<number>(at, props.label)
  return (
    <TextInput
      {...props}
      kind="bounded"
      min={min}
      step={fraction ? 'any' : 1}
      optional={!props.required}
      error={error}
      value={value ?? ''}
      onChange={(text) => set(text === '' ? undefined : Number(text))}
    />
  )
}

/** Edits a list of texts with one on each line. */
export function BoundLines({ at, ...props }: FieldProps) {
  const { value = [], set, error } = useField<string[]>(at, props.label)
  const [typed, setTyped] = useState<string>()
  const change = (text: string) => {
    const lines = text
      .split('\n')
      .map((line) => line.trim())
      .filter(Boolean)
    setTyped(text)
    set(lines.length > 0 ? lines : undefined)
  }
  return (
    <TextInput
      {...props}
      rows={3}
      optional={!props.required}
      error={error}
      value={typed ?? value.join('\n')}
      onChange={change}
      onBlur={() => setTyped(undefined)}
    />
  )
}

/** Edits a value that has no simpler form than JSON, such as a JSON Schema. The form cannot be saved while it is invalid. */
export function BoundJson({ at, ...props }: FieldProps) {
  const { value, set, error } = useField<unknown>(at, props.label)
  const [text, setText] = useState(value === undefined ? '' : JSON.stringify(value, null, 2))
  const [syntaxError, setSyntaxError] = useState('')
  const change = (input: HTMLTextAreaElement) => {
    setText(input.value)
    try {
      set(input.value.trim() === '' ? undefined : JSON.parse(input.value))
      input.setCustomValidity('')
    } catch (failure) {
      input.setCustomValidity(`Invalid JSON: ${(failure as Error).message}`)
    }
    setSyntaxError(input.validationMessage)
  }
  return (
    <Labelled {...props} optional={!props.required} error={syntaxError || error}>
      {(control) => (
        <textarea
          {...control}
          required={props.required}
          rows={5}
          className={css.code}
          spellCheck={false}
          value={text}
          onChange={({ target }) => change(target)}
        />
      )}
    </Labelled>
  )
}

interface SelectProps extends FieldProps {
  /** The labels by value. The value '' stands for an absent field. */
  options: Record<string, string>
  /** Replaces the default handling, for a choice that changes other fields too. */
  onChange?: (value: string) => void
}

export function BoundSelect({ at, options, onChange, ...props }: SelectProps) {
  const { value = '', set, error } = useField<string>(at, props.label)
  return (
    <SelectInput
      {...props}
      error={error}
      value={value}
      options={value in options ? options : { [value]: value, ...options }}
      onChange={onChange ?? ((next) => set(next || undefined))}
    />
  )
}

/** Chooses among ISO 8601 durations, which it shows in words. `fallback` is the gateway's default. */
export function BoundDuration({ options, fallback, ...props }: FieldProps & { options: string[]; fallback: string }) {
  const current = valueAt(useDraft()[0], props.at) as string | undefined
  const labels = [...options, ...(current ? [current] : [])].map((option) => [option, plainDuration(option)])
  return (
    <BoundSelect {...props} options={{ '': `Default (${plainDuration(fallback)})`, ...Object.fromEntries(labels) }} />
  )
}

export function BoundCheck({ at, label, fallback = false }: FieldProps & { fallback?: boolean }) {
  const { value = fallback, set, error } = useField<boolean>(at, label)
  return (
    <div>
      <CheckInput checked={value} onChange={set}>
        {label}
      </CheckInput>
      {error && <p className={css.fault}>{error}</p>}
    </div>
  )
}

export function BoundChecks({ at, label, options }: FieldProps & { options: Record<string, string> }) {
  const { value = [], set, error } = useField<string[]>(at, label)
  const toggle = (key: string, checked: boolean) =>
    set(checked ? [...value, key] : value.filter((other) => other !== key))
  return (
    <fieldset>
      <legend>{label}</legend>
      <div className={css.checks}>
        {Object.entries(options).map(([key, text]) => (
          <CheckInput key={key} checked={value.includes(key)} onChange={(checked) => toggle(key, checked)}>
            {text}
          </CheckInput>
        ))}
      </div>
      {error && <p className={css.fault}>{error}</p>}
    </fieldset>
  )
}

interface PickerProps extends FieldProps {
  options: readonly (Choice | string)[]
  empty?: string
  allowCustom?: boolean
}

/** Picks one name. By default, a name that is not listed can be typed, because the user may not be allowed to list that kind. */
export function BoundPicker({ at, required, ...props }: PickerProps) {
  const { value = '', set, error } = useField<string>(at, props.label)
  return (
    <Picker
      allowCustom
      {...props}
      optional={!required}
      error={error}
      value={value}
      onChange={(next) => set(next || undefined)}
    />
  )
}

export function BoundMultiPicker({ at, required, ...props }: PickerProps) {
  const { value = [], set, error } = useField<string[]>(at, props.label)
  return (
    <MultiPicker
      allowCustom
      {...props}
      optional={!required}
      error={error}
      values={value}
      onChange={(next) => set(next.length > 0 ? next : undefined)}
    />
  )
}

interface ListProps {
  at: string
  noun: string
  initial: Draft
  min?: number
  max: number
  children: (at: string, item: Draft) => ReactNode
}

/** Edits a list of objects, each in a group of its own. */
export function BoundList({ at, noun, initial, min = 0, max, children }: ListProps) {
  const [draft, setDraft] = useDraft()
  const items = (valueAt(draft, at) ?? []) as Draft[]
  const set = (next: Draft[]) => setDraft(withValue(draft, at, next))
  return (
    <>
      {items.map((item, index) => (
        <div key={index} role="group" aria-label={`${noun} ${index + 1}`} className={css.item}>
          {children(`${at}/${index}`, item)}
          {items.length > min && (
            <Button look="quiet" onPress={() => set(items.toSpliced(index, 1))}>
              <Delete size={15} />
              Remove {noun}
            </Button>
          )}
        </div>
      ))}
      {items.length < max && (
        <div>
          <Button onPress={() => set([...items, initial])}>
            <Add size={15} />
            Add {noun}
          </Button>
        </div>
      )}
    </>
  )
}
