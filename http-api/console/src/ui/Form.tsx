import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState, type ReactNode } from 'react'
import { Input, Label, Text, TextArea, TextField } from 'react-aria-components'
import { parseExactJson } from '../api/exactJson'
import { ApiError } from '../api/gateway'
import { heading } from '../workflow/names'
import { ActionDialog } from './ActionDialog'
import css from './Dialog.module.css'
import { formatFieldError } from './fieldError'
import { MultiPicker, Picker, type Choice } from './Picker'

export interface Field { name: string; label?: string; hint?: string; value?: string; needed?: boolean; lines?: number; /** Marks a multi-line field as prose instead of code. */ prose?: boolean; options?: string[]
  /** Shows a picker. With `multiple`, the value has one line for each choice. */
  choices?: readonly (Choice | string)[]; multiple?: boolean; allowCustom?: boolean }
export type FormValues = Record<string, string>

/** A dialog that edits a resource. The gateway's validation errors appear beside the fields. */
export function FormDialog({ button, title, act, fields, send, look, stop, children, done }: { button: string; title: string; act: string; fields: Field[]; send: (filled: FormValues) => Promise<unknown>; look?: 'quiet' | 'plain' | 'main'; stop?: boolean; children?: ReactNode; done?: (answer: unknown) => void }) {
  const cache = useQueryClient()
  const [filled, fill] = useState<FormValues>({})
  const values = Object.fromEntries(fields.map(({ name, value = '' }) => [name, filled[name] ?? value]))
  const run = useMutation({ mutationFn: () => send(values), onSuccess: (answer) => { fill({}); done?.(answer); return cache.invalidateQueries() } })
  const faults = run.error instanceof ApiError ? (run.error.problem.errors ?? []) : []
  const about = (name: string, label: string) => faults.filter(({ pointer }) => pointer.split('/')[1] === name).map((fault) => formatFieldError(label, fault)).reduce((all, next) => (all === '' ? next : `${all}${all.endsWith('.') ? '' : ';'} ${next}`), '')
  const rest = faults.filter(({ pointer }) => !fields.some(({ name }) => pointer.split('/')[1] === name))
  return (
    <ActionDialog button={button} title={title} act={act} run={{ ...run, error: faults.length > 0 ? null : run.error }} ready={fields.every(({ name, needed }) => !needed || values[name]!.trim() !== '')} look={look} stop={stop}>
      {children}
      {fields.map(({ name, label = heading(name), hint, needed, lines, prose, options, choices, multiple, allowCustom }) => choices && multiple ? (
        <MultiPicker key={name} label={label} hint={hint} optional={!needed} options={choices} allowCustom={allowCustom} error={about(name, label)}
          values={values[name]!.split('\n').filter(Boolean)} onChange={(chosen) => fill({ ...filled, [name]: chosen.join('\n') })} />
      ) : choices ? (
        <Picker key={name} label={label} hint={hint} optional={!needed} options={choices} allowCustom={allowCustom} error={about(name, label)}
          value={values[name]!} onChange={(value) => fill({ ...filled, [name]: value })} />
      ) : options ? (
        <div key={name}><label htmlFor={`field-${name}`}>{label}</label><select id={`field-${name}`} value={values[name]} onChange={(event) => fill({ ...filled, [name]: event.target.value })}>{options.map((option) => <option key={option}>{option}</option>)}</select></div>
      ) : (
        <TextField key={name} value={values[name]!} onChange={(value) => fill({ ...filled, [name]: value })} isRequired={!!needed} validationBehavior="aria" isInvalid={about(name, label) !== ''}>
          <Label>{label} {!needed && <span>optional</span>}</Label>
          {lines ? <TextArea rows={lines} className={prose ? '' : css.code!} spellCheck={!!prose} /> : <Input />}
          {hint && <Text slot="description" className="quiet">{hint}</Text>}
          {about(name, label) && <p className={css.fault}>{about(name, label)}</p>}
        </TextField>
      ))}
      {rest.length > 0 && <ul className={css.fault}>{rest.map(({ pointer, message }) => <li key={pointer + message}>{pointer}: {message}</li>)}</ul>}
    </ActionDialog>
  )
}

/** Parses user input as JSON and throws a readable error if it is invalid. */
export function json(text: string): unknown {
  if (text.trim() === '') return undefined
  try {
    return parseExactJson(text)
  } catch (error) {
    throw new Error(`Invalid JSON: ${(error as Error).message}`)
  }
}

export const splitList = (text: string) => text.split(/[\n,]/).map((part) => part.trim()).filter(Boolean)

const ADDED = ['name', 'version', 'digest', 'createdAt', 'health']

/** Formats a resource as editable JSON, without the fields that the gateway adds. */
export const editable = (kept: object) => JSON.stringify(Object.fromEntries(Object.entries(kept).filter(([key]) => !ADDED.includes(key))), null, 2)
