import { useState, type ReactNode } from 'react'
import { UNITS, type Unit } from '../workflow/duration'
import css from './Form.module.css'

/** A labelled list of choices that saves at once. */
export function Choice({ label, value, choices, hint, save }: { label: string; value: string; choices: Record<string, ReactNode>; hint?: string; save: (value: string) => void }) {
  return (
    <label className={css.field}>
      <span>{label}</span>
      <select value={value} onChange={({ target }) => save(target.value)}>{Object.entries(choices).map(([key, words]) => <option key={key} value={key}>{words}</option>)}</select>
      {hint && <small>{hint}</small>}
    </label>
  )
}

/** Edits a duration as an amount and a unit. Clearing the amount removes the field. */
export function Time({ label, value, save }: { label: string; value: { amount: number; unit: Unit } | null; save: (value: { amount: number; unit: Unit } | null) => void }) {
  const [unit, setUnit] = useState<Unit>(value?.unit ?? 'hours')
  const leave = (word: string) => { if (word === '' ? value !== null : Number(word) > 0 && Number(word) !== value?.amount) save(word === '' ? null : { amount: Number(word), unit }) }
  return (
    <fieldset className={css.time}>
      <legend>{label}</legend>
      <input type="number" min={1} aria-label="Amount" defaultValue={value?.amount ?? ''} key={value?.amount} onBlur={({ target }) => leave(target.value)} />
      <select aria-label="Unit" value={value?.unit ?? unit} onChange={({ target }) => { setUnit(target.value as Unit); if (value) save({ amount: value.amount, unit: target.value as Unit }) }}>{Object.keys(UNITS).map((unit) => <option key={unit} value={unit}>{unit}</option>)}</select>
    </fieldset>
  )
}
