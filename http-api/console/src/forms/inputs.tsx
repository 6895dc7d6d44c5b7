import { useId, type InputHTMLAttributes, type ReactNode } from 'react'
import css from './Forms.module.css'

export interface LabelProps {
  label: string
  hint?: ReactNode
  /** Shows "optional" after the label. */
  optional?: boolean
  error?: string
}

interface ControlProps {
  id: string
  'aria-invalid': boolean
  'aria-describedby': string | undefined
}

/** Connects a control with its label, hint and error, so that a screen reader announces them together. */
export function Labelled({
  label,
  hint,
  optional,
  error,
  children,
}: LabelProps & { children: (control: ControlProps) => ReactNode }) {
  const id = useId()
  const notesId = hint || error ? `${id}-notes` : undefined
  return (
    <div>
      <label htmlFor={id}>
        {label}
        {optional && <span> optional</span>}
      </label>
      {children({ id, 'aria-invalid': !!error, 'aria-describedby': notesId })}
      {notesId && (
        <div id={notesId} className={css.notes}>
          {hint && <p className="quiet">{hint}</p>}
          {error && <p className={css.fault}>{error}</p>}
        </div>
      )}
    </div>
  )
}

const KINDS = {
  text: {},
  prose: { spellCheck: true },
  code: { className: css.code },
  /** The value stays text until the form is saved, so that a typing error is reported. */
  number: { inputMode: 'decimal' },
  /** The browser enforces `min`, `max` and `step`. */
  bounded: { type: 'number', min: 0, step: 'any' },
  secret: { type: 'password', autoComplete: 'new-password' },
  date: { type: 'date' },
} as const

type NativeProps = Pick<
  InputHTMLAttributes<HTMLElement>,
  'value' | 'defaultValue' | 'placeholder' | 'required' | 'min' | 'max' | 'step' | 'onBlur'
>

interface TextInputProps extends LabelProps, NativeProps {
  onChange: (value: string) => void
  kind?: keyof typeof KINDS
  /** Makes the field take several lines. */
  rows?: number
}

/** A labelled text field. A form that rewrites the typed text passes `defaultValue` in place of `value`. */
export function TextInput({ label, hint, optional, error, kind = 'text', onChange, ...native }: TextInputProps) {
  const Control = native.rows ? 'textarea' : 'input'
  return (
    <Labelled label={label} hint={hint} optional={optional} error={error}>
      {(control) => (
        <Control
          autoComplete="off"
          spellCheck={false}
          {...KINDS[kind]}
          {...native}
          {...control}
          onChange={({ target }) => onChange(target.value)}
        />
      )}
    </Labelled>
  )
}

interface SelectInputProps<T extends string> extends LabelProps {
  value: T | undefined
  /** The labels by value, or values that are their own labels. */
  options: Partial<Record<T, string>> | readonly T[]
  /** Adds a first option with this label, whose value is empty. */
  none?: string
  onChange: (value: T) => void
}

/** A labelled choice among a few options. `Picker` serves long lists. */
export function SelectInput<T extends string>({ value, options, none, onChange, ...labels }: SelectInputProps<T>) {
  const entries = Array.isArray(options) ? options.map((option) => [option, option]) : Object.entries(options)
  return (
    <Labelled {...labels}>
      {(control) => (
        <select {...control} value={value ?? ''} onChange={({ target }) => onChange(target.value as T)}>
          {none && <option value="">{none}</option>}
          {entries.map(([key, text]) => (
            <option key={key} value={key}>
              {text}
            </option>
          ))}
        </select>
      )}
    </Labelled>
  )
}

interface CheckInputProps {
  checked: boolean
  onChange: (checked: boolean) => void
  children: ReactNode
}

/** A checkbox with its label. */
export function CheckInput({ checked, onChange, children }: CheckInputProps) {
  return (
    <label className={css.check}>
      <input type="checkbox" checked={checked} onChange={({ target }) => onChange(target.checked)} />
      {children}
    </label>
  )
}

/** Places fields side by side where there is room. */
export function FieldRow({ children }: { children: ReactNode }) {
  return <div className={css.fieldRow}>{children}</div>
}

interface MoreFieldsProps {
  title: string
  open?: boolean
  onToggle?: (isOpen: boolean) => void
  children: ReactNode
}

/** Hides the fields that most users do not need. */
export function MoreFields({ title, open, onToggle, children }: MoreFieldsProps) {
  return (
    <details className={css.moreFields} open={open} onToggle={(event) => onToggle?.(event.currentTarget.open)}>
      <summary>{title}</summary>
      <div>{children}</div>
    </details>
  )
}
