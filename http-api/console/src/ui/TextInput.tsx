import { useId, type ReactNode } from 'react'
import { Input, Label, Text, TextArea, TextField } from 'react-aria-components'
import css from './Dialog.module.css'

interface TextInputProps {
  label: string
  value: string
  onChange: (value: string) => void
  hint?: ReactNode
  placeholder?: string
  optional?: boolean
  kind?: 'text' | 'number' | 'secret' | 'date' | 'code'
  /** Makes the field take several lines. */
  rows?: number
}

/** A labelled line of text in a dialog or toolbar. Numbers stay text until the form is saved, so that a typing error is reported. */
export function TextInput({ label, value, onChange, hint, placeholder, optional, kind = 'text', rows }: TextInputProps) {
  const type = kind === 'secret' ? 'password' : kind === 'date' ? 'date' : 'text'
  return (
    <TextField value={value} onChange={onChange} type={type} inputMode={kind === 'number' ? 'decimal' : undefined} autoComplete={kind === 'secret' ? 'new-password' : 'off'}>
      <Label>{label} {optional && <span>optional</span>}</Label>
      {rows ? <TextArea rows={rows} className={kind === 'code' ? css.code! : ''} placeholder={placeholder} spellCheck={false} /> : <Input placeholder={placeholder} spellCheck={false} />}
      {hint && <Text slot="description" className="quiet">{hint}</Text>}
    </TextField>
  )
}

/** A labelled choice among a few options, which are given as labels by value. */
export function SelectField<T extends string>({ label, value, options, onChange }: { label: string; value: T; options: Record<T, string>; onChange: (value: T) => void }) {
  const id = useId()
  return (
    <div>
      <label htmlFor={id}>{label}</label>
      <select id={id} value={value} onChange={({ target }) => onChange(target.value as T)}>
        {Object.entries<string>(options).map(([key, text]) => <option key={key} value={key}>{text}</option>)}
      </select>
    </div>
  )
}

/** A checkbox with its label in a dialog. */
export function CheckInput({ checked, onChange, children }: { checked: boolean; onChange: (checked: boolean) => void; children: ReactNode }) {
  return (
    <label className={css.check}>
      <input type="checkbox" checked={checked} onChange={(event) => onChange(event.target.checked)} />
      {children}
    </label>
  )
}
