import type { ReactNode } from 'react'
import { Input, Label, Text, TextField } from 'react-aria-components'
import css from './Dialog.module.css'

interface TextInputProps {
  label: string
  value: string
  onChange: (value: string) => void
  hint?: ReactNode
  placeholder?: string
  optional?: boolean
  kind?: 'text' | 'number' | 'secret' | 'date'
}

/** A labelled line of text in a dialog or toolbar. Numbers stay text until the form is saved, so that a typing error is reported. */
export function TextInput({ label, value, onChange, hint, placeholder, optional, kind = 'text' }: TextInputProps) {
  const type = kind === 'secret' ? 'password' : kind === 'date' ? 'date' : 'text'
  return (
    <TextField value={value} onChange={onChange} type={type} inputMode={kind === 'number' ? 'decimal' : undefined} autoComplete={kind === 'secret' ? 'new-password' : 'off'}>
      <Label>{label} {optional && <span>optional</span>}</Label>
      <Input placeholder={placeholder} spellCheck={false} />
      {hint && <Text slot="description" className="quiet">{hint}</Text>}
    </TextField>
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
