import { useId, useState, type ReactNode } from 'react'
import { Button } from '../ui/Button'
import dialog from '../ui/Dialog.module.css'
import { Add, Delete } from '../ui/icons'
import { MultiPicker, Picker, type Choice } from '../ui/Picker'
import { plainDuration } from '../ui/quantities'
import { valueAt, withValue, type Draft } from './draft'
import css from './Forms.module.css'
import { useDraft, useField } from './ResourceDialog'

/** `at` is the JSON pointer of the value in the form's draft. An emptied field is removed from the draft. */
interface FieldProps { at: string; label: string; hint?: string; required?: boolean }

interface ControlProps { id: string; required?: boolean; 'aria-invalid': boolean; 'aria-describedby': string }

function Labelled({ label, hint, required, error, children }: FieldProps & { error: string; children: (control: ControlProps) => ReactNode }) {
  const id = useId()
  return (
    <div>
      <label htmlFor={id}>{label} {!required && <span>optional</span>}</label>
      {children({ id, required, 'aria-invalid': error !== '', 'aria-describedby': `${id}-notes` })}
      <div id={`${id}-notes`} className={css.notes}>
        {hint && <p className="quiet">{hint}</p>}
        {error && <p className={dialog.fault}>{error}</p>}
      </div>
    </div>
  )
}

export function TextInput({ rows, placeholder, ...props }: FieldProps & { rows?: number; placeholder?: string }) {
  const { value = '', set, error } = useField<string>(props.at, props.label)
  const Control = rows ? 'textarea' : 'input'
  return (
    <Labelled {...props} error={error}>
      {(control) => <Control {...control} rows={rows} placeholder={placeholder} value={value} onChange={({ target }) => set(target.value || undefined)} />}
    </Labelled>
  )
}

export function NumberInput({ min = 0, max, fraction, ...props }: FieldProps & { min?: number; max?: number; fraction?: boolean }) {
  const { value, set, error } = useField<number>(props.at, props.label)
  return (
    <Labelled {...props} error={error}>
      {(control) => (
        <input {...control} type="number" min={min} max={max} step={fraction ? 'any' : 1} value={value ?? ''}
          onChange={({ target }) => set(target.value === '' ? undefined : target.valueAsNumber)} />
      )}
    </Labelled>
  )
}

/** Edits a list of texts with one on each line. */
export function LinesInput(props: FieldProps) {
  const { value = [], set, error } = useField<string[]>(props.at, props.label)
  const [typed, setTyped] = useState<string>()
  const change = (text: string) => {
    const lines = text.split('\n').map((line) => line.trim()).filter(Boolean)
    setTyped(text)
    set(lines.length > 0 ? lines : undefined)
  }
  return (
    <Labelled {...props} error={error}>
      {(control) => <textarea {...control} rows={3} value={typed ?? value.join('\n')} onChange={({ target }) => change(target.value)} onBlur={() => setTyped(undefined)} />}
    </Labelled>
  )
}

/** Edits a value that has no simpler form than JSON, such as a JSON Schema. The form cannot be saved while it is invalid. */
export function JsonInput(props: FieldProps) {
  const { value, set, error } = useField<unknown>(props.at, props.label)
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
    <Labelled {...props} error={syntaxError || error}>
      {(control) => <textarea {...control} rows={5} className={dialog.code} spellCheck={false} value={text} onChange={({ target }) => change(target)} />}
    </Labelled>
  )
}

interface SelectProps extends FieldProps {
  /** The labels by value. The value '' stands for an absent field. */
  options: Record<string, string>
  /** Replaces the default handling, for a choice that changes other fields too. */
  onChange?: (value: string) => void
}

export function SelectInput({ options, onChange, ...props }: SelectProps) {
  const { value = '', set, error } = useField<string>(props.at, props.label)
  return (
    <Labelled {...props} required error={error}>
      {(control) => (
        <select {...control} required={false} value={value} onChange={({ target }) => (onChange ? onChange(target.value) : set(target.value || undefined))}>
          {Object.entries(value in options ? options : { [value]: value, ...options }).map(([key, text]) => <option key={key} value={key}>{text}</option>)}
        </select>
      )}
    </Labelled>
  )
}

/** Chooses among ISO 8601 durations, which it shows in words. `fallback` is the gateway's default. */
export function DurationInput({ options, fallback, ...props }: FieldProps & { options: string[]; fallback: string }) {
  const current = valueAt(useDraft()[0], props.at) as string | undefined
  const labels = [...options, ...(current ? [current] : [])].map((option) => [option, plainDuration(option)])
  return <SelectInput {...props} options={{ '': `Default (${plainDuration(fallback)})`, ...Object.fromEntries(labels) }} />
}

export function Checkbox({ at, label, fallback = false }: FieldProps & { fallback?: boolean }) {
  const { value = fallback, set, error } = useField<boolean>(at, label)
  return (
    <div>
      <label className={dialog.check}><input type="checkbox" checked={value} onChange={({ target }) => set(target.checked)} />{label}</label>
      {error && <p className={dialog.fault}>{error}</p>}
    </div>
  )
}

export function CheckboxGroup({ at, label, options }: FieldProps & { options: Record<string, string> }) {
  const { value = [], set, error } = useField<string[]>(at, label)
  const toggle = (key: string, checked: boolean) => set(checked ? [...value, key] : value.filter((other) => other !== key))
  return (
    <fieldset>
      <legend>{label}</legend>
      <div className={css.checks}>
        {Object.entries(options).map(([key, text]) => (
          <label key={key} className={dialog.check}>
            <input type="checkbox" checked={value.includes(key)} onChange={({ target }) => toggle(key, target.checked)} />{text}
          </label>
        ))}
      </div>
      {error && <p className={dialog.fault}>{error}</p>}
    </fieldset>
  )
}

interface PickerProps extends FieldProps { options: readonly (Choice | string)[]; empty?: string; allowCustom?: boolean }

/** Picks one name. By default, a name that is not listed can be typed, because the user may not be allowed to list that kind. */
export function PickerInput({ at, required, ...props }: PickerProps) {
  const { value = '', set, error } = useField<string>(at, props.label)
  return <Picker allowCustom {...props} optional={!required} error={error} value={value} onChange={(next) => set(next || undefined)} />
}

export function MultiPickerInput({ at, required, ...props }: PickerProps) {
  const { value = [], set, error } = useField<string[]>(at, props.label)
  return <MultiPicker allowCustom {...props} optional={!required} error={error} values={value} onChange={(next) => set(next.length > 0 ? next : undefined)} />
}

interface ListProps { at: string; noun: string; initial: Draft; min?: number; max: number; children: (at: string, item: Draft) => ReactNode }

/** Edits a list of objects, each in a group of its own. */
export function ListInput({ at, noun, initial, min = 0, max, children }: ListProps) {
  const [draft, setDraft] = useDraft()
  const items = (valueAt(draft, at) ?? []) as Draft[]
  const set = (next: Draft[]) => setDraft(withValue(draft, at, next))
  return (
    <>
      {items.map((item, index) => (
        <div key={index} role="group" aria-label={`${noun} ${index + 1}`} className={css.item}>
          {children(`${at}/${index}`, item)}
          {items.length > min && <Button look="quiet" onPress={() => set(items.toSpliced(index, 1))}><Delete size={15} />Remove {noun}</Button>}
        </div>
      ))}
      {items.length < max && <div><Button onPress={() => set([...items, initial])}><Add size={15} />Add {noun}</Button></div>}
    </>
  )
}

/** Places fields side by side where there is room. */
export const FieldRow = ({ children }: { children: ReactNode }) => <div className={css.row}>{children}</div>
