import { useState } from 'react'
import { Button } from '../ui/Button'
import { splitList } from '../ui/formValues'
import { Add, Delete } from '../ui/icons'
import {
  addInput, INPUT_TYPES, inputsOf, removeInput, renameInput, setKeyword, setRequired, setType,
  type InputType, type WorkflowInput,
} from '../workflow/inputs'
import { heading } from '../workflow/names'
import type { SectionEdit } from '../workflow/sections'
import type { Workflow } from '../workflow/tree'
import { Choice } from './Choice'
import { Field } from './Field'
import css from './Form.module.css'

interface Props { workflow: Workflow; edit: (label: string, changes: SectionEdit) => boolean }

/** Edits the values that a run of the workflow starts with. */
export function InputsForm({ workflow, edit }: Props) {
  const [name, setName] = useState('')
  const inputs = inputsOf(workflow)
  if (!inputs) return <p className="quiet">The input schema is not a list of fields. Edit it in the YAML tab.</p>
  const add = () => {
    if (edit(`Added the input ${name.trim()}`, addInput(name.trim()))) setName('')
  }
  return (
    <div className={css.form}>
      <header>
        <h2>Inputs</h2>
        <p className="quiet">The start page asks for these values, and every step offers them under “value”.</p>
      </header>
      {inputs.map((input, index) => <InputFields key={index} input={input} edit={edit} />)}
      <form className={css.adding} onSubmit={(event) => { event.preventDefault(); add() }}>
        <input aria-label="Name of a new input" placeholder="orderId" value={name} onChange={({ target }) => setName(target.value)} />
        <Button type="submit" isDisabled={name.trim() === ''}><Add size={15} />Add input</Button>
      </form>
    </div>
  )
}

function InputFields({ input: { name, required, schema }, edit }: { input: WorkflowInput; edit: Props['edit'] }) {
  const change = (changes: SectionEdit) => void edit(`Changed the input ${name}`, changes)
  const setText = (keyword: string) => (text: string) => change(setKeyword(name, keyword, text.trim() || undefined))
  const isOtherList = schema.type === 'array' && schema.items?.type !== 'string'
  const type = typeof schema.type === 'string' && schema.type in INPUT_TYPES && !isOtherList ? schema.type : ''
  const choices = Array.isArray(schema.enum) ? schema.enum : []
  return (
    <fieldset className={css.case}>
      <legend>{schema.title ?? heading(name)}</legend>
      <div className={css.pair}>
        <Field label="Name" value={name} code save={(next) => change(renameInput(name, next.trim()))} />
        <Choice label="Type" value={type} choices={{ ...(type === '' && { '': 'As in the YAML' }), ...INPUT_TYPES }}
          save={(next) => change(setType(name, next as InputType))} />
      </div>
      <Field label="Description" value={schema.description ?? ''} save={setText('description')} />
      {type === 'string' && !choices.some((choice) => String(choice).includes(',')) && (
        <Field label="Allowed values" value={choices.join(', ')} hint="Separate them with commas. Leave empty to allow any text."
          save={(text) => change(setKeyword(name, 'enum', text.trim() ? splitList(text) : undefined))} />
      )}
      <div className={css.tools}>
        <label className={css.check}>
          <input type="checkbox" checked={required} onChange={({ target }) => change(setRequired(name, target.checked))} />Required
        </label>
        <Button look="quiet" aria-label={`Remove the input ${name}`} onPress={() => edit(`Removed the input ${name}`, removeInput(name))}>
          <Delete size={15} />Remove
        </Button>
      </div>
    </fieldset>
  )
}
