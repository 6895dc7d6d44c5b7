import { useState } from 'react'
import { isMap, isScalar, type Node, type Scalar } from 'yaml'
import { parseNumber } from '../api/exactJson'
import { Button } from '../ui/Button'
import { Add, Formula } from '../ui/icons'
import { describeArgument, isExpression, simplified, textYaml, typedYaml, typeOf } from '../workflow/arguments'
import { toWords } from '../workflow/condition'
import { clear, partsSource, put, rewrite, type Keys } from '../workflow/edit'
import { nodeAt } from '../workflow/fields'
import { heading } from '../workflow/names'
import { isStructured, source, write, type Plain } from '../workflow/scalar'
import type { Changes } from '../workflow/text'
import type { Block, Workflow } from '../workflow/tree'
import type { Schema } from '../workflows/schema'
import { Choice } from './Choice'
import { Field } from './Field'
import css from './Form.module.css'
import type { RunSample } from './useSample'

/** An object with more fields than this shows only those that are required or set. The others can be added by name. */
const MAX_OFFERED = 8
const MAX_KEYS = 7
const EXPRESSION = '${'

interface Props {
  label: string
  keys: Keys
  of: Block
  text: string
  seen: RunSample | null
  /** The schema of this value, and the tool's whole schema, against which references resolve. */
  schema: Schema
  root: Schema
  change: (changes: (now: Workflow) => Changes) => void
}

/** Edits a map of names and values. For a tool call, the tool's schema supplies the fields and their types. */
export function Values({ toExpression, ...props }: Props & { toExpression?: () => void }) {
  const { label, keys, of, schema, root } = props
  const [more, setMore] = useState<string[]>([])
  const [name, setName] = useState('')
  const node = nodeAt(of, keys)
  const given = isMap(node) ? node.items.map((pair) => String((pair.key as Scalar).value)) : []
  const declared = Object.keys(schema.properties ?? {})
  const schemaOf = (field: string) => simplified(declared.includes(field) ? schema.properties![field] : undefined, root)
  const isRequired = (field: string) => schema.required?.includes(field) ?? false
  const isOffered = (field: string) => given.includes(field) || more.includes(field) || isRequired(field) || (declared.length <= MAX_OFFERED && (keys.length <= 2 || !schemaOf(field).properties))
  // The declared order keeps a field in its place when it gets a value.
  const shown = [...new Set([...declared.filter(isOffered), ...given, ...(schema.required ?? []), ...more])]
  const others = declared.filter((field) => !shown.includes(field))
  const list = `names-${keys.join('-')}`
  const add = () => { if (name.trim()) setMore([...more, name.trim()]); setName('') }
  return (
    <fieldset className={css.values} data-nested={toExpression && true}>
      <legend>{label}</legend>
      {shown.map((field) => <Value key={field} {...props} label={heading(toWords(field))} keys={[...keys, field]} schema={schemaOf(field)} isRequired={isRequired(field)} />)}
      {(others.length > 0 || schema.additionalProperties !== false) && (
        <div className={css.adding}>
          <input aria-label={`New field in ${label}`} placeholder={others.length > 0 ? `field name, such as ${others[0]}` : 'field name'} value={name} list={list} onChange={({ target }) => setName(target.value)} onKeyDown={(event) => { if (event.key === 'Enter') { event.preventDefault(); add() } }} />
          {others.length > 0 && <datalist id={list}>{others.map((one) => <option key={one} value={one}>{one}</option>)}</datalist>}
          <Button icon aria-label={`Add field to ${label}`} isDisabled={name.trim() === ''} onPress={add}><Add size={16} /></Button>
        </div>
      )}
      {toExpression && <div><Button look="quiet" onPress={toExpression}><Formula size={15} />Set {label} with one expression</Button></div>}
    </fieldset>
  )
}

/** Edits one value with the control that suits its schema. Every control can give way to an expression. */
function Value({ isRequired, ...props }: Props & { isRequired: boolean }) {
  const { label, keys, of, text, seen, schema, change } = props
  const [asText, setAsText] = useState(false)
  const node = nodeAt(of, keys)
  const plain = !node || isScalar(node)
  const old = !node ? '' : plain ? source(text, node as Scalar) : partsSource(text, node)
  const hint = describeArgument(schema, isRequired)
  const type = typeOf(schema)
  const remove = () => { setAsText(false); change((now) => clear(now, of.path, keys)) }
  const setYaml = (yaml: string) => change((now) => rewrite(now, of.path, keys, yaml))

  if (schema.properties && keys.length < MAX_KEYS && !asText && (!node || isMap(node))) return <Values {...props} toExpression={() => setAsText(true)} />
  const choices = (schema.enum ?? (type === 'boolean' ? [true, false] : [])).filter((one) => one !== null) as Plain[]
  if (choices.length > 0 && !choices.some(isStructured) && !asText && plain && !isExpression(old)) {
    const choose = (next: string) => (next === EXPRESSION ? setAsText(true) : next === '' ? remove() : setYaml(write(choices.find((one) => String(one) === next) ?? next, true)))
    const words = Object.fromEntries(choices.map((one) => [String(one), one === true ? 'yes' : one === false ? 'no' : String(one)]))
    return <Choice label={label} value={old} hint={hint} save={choose} choices={{ [old]: old, '': 'not set', ...words, [EXPRESSION]: 'an expression …' }} />
  }

  function save(next: string) {
    if (type && next.trim() === '') return remove()
    const yaml = typedYaml(next, schema)
    if (yaml !== null) { setAsText(false); return setYaml(yaml) }
    if (!plain) return setYaml(type || isExpression(next) ? textYaml(next) : next)
    if (!type && next.includes('\n- ')) return setYaml(next)
    change((now) => put(now, of.path, keys, type ? next : likeBefore(next, node)))
  }
  const isMistyped = typeof (node as Scalar | undefined)?.value === 'string' && typedYaml(old, schema) !== null
  return (
    <>
      <Field label={label} value={old} hint={hint} seen={seen} code={!plain || type === 'array' || type === 'object'} save={save} remove={node || asText ? remove : undefined} />
      {isMistyped && <div><Button onPress={() => save(old)}>Convert {label} from text to {type === 'object' ? 'fields' : type === 'array' ? 'a list' : `a ${type === 'integer' ? 'number' : type}`}</Button></div>}
    </>
  )
}

/** Without a schema, a number stays a number and a truth value stays one. */
function likeBefore(next: string, node: Node | undefined): Plain {
  const before = isScalar(node) ? typeof node.value : undefined
  if (before === 'number') return parseNumber(next) ?? next
  return before === 'boolean' && (next === 'true' || next === 'false') ? next === 'true' : next
}
