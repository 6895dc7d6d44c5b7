import { isMap, type Node } from 'yaml'
import type { Schema } from '../workflows/schema'
import { EditError, need } from './edit'
import { inSequence, setValue, type SectionEdit } from './sections'
import { pairOf, type Workflow } from './tree'

export const INPUT_TYPES = { string: 'Text', number: 'Number', integer: 'Whole number', boolean: 'Yes or no', array: 'List of texts', object: 'Object' }
export type InputType = keyof typeof INPUT_TYPES

/** One property of the workflow's input schema. */
export interface WorkflowInput { name: string; required: boolean; schema: Schema }

const SCHEMA = ['input', 'schema', 'document']
const PROPERTIES = [...SCHEMA, 'properties']

const sectionOf = ({ document }: Workflow) => (document.toJS() as { input?: { schema?: { document?: Schema } } } | null)?.input?.schema

/** Returns the declared inputs, or null if the schema is not a plain list of properties. */
export function inputsOf(workflow: Workflow): WorkflowInput[] | null {
  const section = sectionOf(workflow)
  if (!section) return []
  const schema = section.document
  if (typeof schema !== 'object' || schema === null || schema.$ref || (schema.type ?? 'object') !== 'object') return null
  const required = Array.isArray(schema.required) ? schema.required : []
  return Object.entries(schema.properties ?? {}).map(([name, field]) => ({ name, required: required.includes(name), schema: field ?? {} }))
}

export const addInput = (name: string): SectionEdit => (workflow) => {
  checkName(workflow, name)
  const property = { type: 'string' }
  const add = sectionOf(workflow)
    ? setValue([...PROPERTIES, name], property)
    : setValue(SCHEMA, { type: 'object', properties: { [name]: property } })
  return inSequence(add)(workflow)
}

/** Removes an input. The schema goes with the last one, unless it has other rules. */
export const removeInput = (name: string): SectionEdit => inSequence(
  setRequired(name, false),
  setValue([...PROPERTIES, name], undefined),
  (workflow) => (Object.keys(sectionOf(workflow)?.document ?? {}).join() === 'type' ? setValue(['input', 'schema'], undefined)(workflow) : []),
)

export const renameInput = (name: string, next: string): SectionEdit => (workflow) => {
  checkName(workflow, next)
  const properties = workflow.document.getIn(PROPERTIES, true)
  const [from, to] = (need(isMap(properties) ? pairOf(properties, name) : null).key as Node).range!
  return inSequence(() => [{ from, to, insert: next }], changeRequired((names) => names.map((each) => (each === name ? next : each))))(workflow)
}

export const setRequired = (name: string, required: boolean): SectionEdit =>
  changeRequired((names) => [...names.filter((each) => each !== name), ...(required ? [name] : [])])

/** Sets one keyword of an input and keeps its other keywords. */
export const setKeyword = (name: string, keyword: string, value: unknown): SectionEdit => inSequence(setValue([...PROPERTIES, name, keyword], value))

/** Changes the type, and removes the choices and the default, which belong to the previous type. */
export const setType = (name: string, type: InputType): SectionEdit => inSequence(
  setKeyword(name, 'type', type),
  setKeyword(name, 'enum', undefined),
  setKeyword(name, 'default', undefined),
  setKeyword(name, 'items', type === 'array' ? { type: 'string' } : undefined),
)

const changeRequired = (change: (names: string[]) => string[]): SectionEdit => (workflow) => {
  const before = sectionOf(workflow)?.document?.required ?? []
  const after = change(before)
  return before.join() === after.join() ? [] : inSequence(setValue([...SCHEMA, 'required'], after.length > 0 ? after : undefined))(workflow)
}

function checkName(workflow: Workflow, name: string) {
  if (!/^[A-Za-z_]\w*$/.test(name) || /^(true|false|null)$/i.test(name)) {
    throw new EditError(`“${name}” cannot be the name of an input. Use letters, digits and _, as in orderId.`)
  }
  if (inputsOf(workflow)?.some((input) => input.name === name)) throw new EditError(`An input named ${name} already exists.`)
}
