import { useId } from 'react'

interface InputProps { label: string; value?: string; change: (value: string) => void }

export function TextInput({ label, value = '', change, number, needed }: InputProps & { number?: boolean; needed?: boolean }) {
  const id = useId()
  return <div><label htmlFor={id}>{label}</label><input id={id} defaultValue={value} required={needed} {...(number && { type: 'number', min: 0, step: 'any' })} onChange={(event) => change(event.target.value)} /></div>
}

/** Each option is a value or a pair of value and label. `none` is the label of the empty value. */
export function SelectInput({ label, value = '', change, options, none }: InputProps & { options: (string | [string, string])[]; none?: string }) {
  const id = useId()
  return (
    <div>
      <label htmlFor={id}>{label}</label>
      <select id={id} value={value} onChange={(event) => change(event.target.value)}>
        {none && <option value="">{none}</option>}
        {options.map((it) => (typeof it === 'string' ? [it, it] : it)).map(([name, words]) => <option key={name} value={name}>{words}</option>)}
      </select>
    </div>
  )
}
