import { isMap, isScalar, isSeq, type Node, type Scalar } from 'yaml'
import { useState } from 'react'
import { parseNumber } from '../api/exactJson'
import { Button } from '../ui/Button'
import { Add, Delete } from '../ui/icons'
import { simplified } from '../workflow/arguments'
import { iso, time } from '../workflow/duration'
import { addCase, removeCase, renameCase } from '../workflow/cases'
import { clear, flow, partsSource, put, rewrite } from '../workflow/edit'
import { exportOf, onlySavesValues } from '../workflow/exports'
import { fieldsOf, nodeAt, type Field as Known } from '../workflow/fields'
import { casesOf, lanesOf } from '../workflow/lanes'
import { heading } from '../workflow/names'
import type { Catalog } from '../workflow/outputs'
import { source, type Plain } from '../workflow/scalar'
import { stageOf } from '../workflow/sites'
import type { Changes } from '../workflow/text'
import { listAt, retried, type Block, type Path, type Workflow } from '../workflow/tree'
import { describeStep } from '../workflow/describe'
import { defaultBranch } from '../workflow/suggestions'
import type { Schema } from '../workflows/schema'
import { Choice, Time } from './Choice'
import { Condition } from './Condition'
import { Escalations, isPlainEscalation } from './Escalations'
import { Field } from './Field'
import css from './Form.module.css'
import { ApproverPicker, ArgumentPicker, ChannelPicker } from './NamePickers'
import type { RunSample, Sampler } from './useSample'
import { Values } from './Values'

/** The current and the possible `then` targets of a step. */
export interface Onward { value: string; names: string[]; set: (then: string) => void }

interface Props {
  workflow: Workflow
  block: Block
  sample: Sampler
  catalog: Catalog
  onward: Onward | null
  edit: (label: string, changes: (workflow: Workflow) => Changes) => boolean
  rename: (name: string) => void
  remove: () => void
}

const APPROVAL = ['with', 'approval']

export function Form({ workflow, block, sample, catalog, onward, edit, rename, remove }: Props) {
  const [opened, setOpened] = useState<string[]>([])
  const change = (changes: (now: Workflow) => Changes) => void edit(`Changed ${heading(block.name)}`, changes)
  const inner = retried(block)
  const call = inner ?? block
  const fields = [...(inner ? fieldsOf(inner).map((field) => ({ field, of: inner })) : []), ...fieldsOf(block).map((field) => ({ field, of: block }))]
  const id = (of: Block, { keys }: Known) => `${of === block} ${keys.join('.')}`
  const isGenerated = (of: Block, { keys }: Known) => keys.join('.') === 'export.as' && onlySavesValues(exportOf(workflow, of))
  const shown = ({ field, of }: (typeof fields)[number]) => field.wanted || (nodeAt(of, field.keys) !== undefined && !isGenerated(of, field)) || opened.includes(id(of, field))
  const rest = fields.filter((one) => !shown(one) && (one.of === block || !['input.from', 'output.as', 'export.as', 'timeout.after', 'metadata.signalbox.labels', 'if'].includes(one.field.keys.join('.'))))
  const shared = { text: workflow.text, catalog, change }
  return (
    <form className={css.form} onSubmit={(event) => event.preventDefault()}>
      <header><h2>{heading(block.name)}</h2><p className="quiet">{describeStep(block)}</p></header>
      <Field label="Name" value={block.name} save={rename} code />
      {block.kind === 'switch' && <SwitchCases workflow={workflow} block={block} seen={sample(block, 'input')} change={change} />}
      {fields.filter(shown).map(({ field, of }) => <StepField key={id(of, field)} field={field} of={of} seen={sample(of, stageOf(field.keys))} {...shared} />)}
      {call.task?.get('call') === 'tool' && nodeAt(call, APPROVAL) && <Button look="quiet" onPress={() => change((now) => clear(now, call.path, APPROVAL))}><Delete size={15} />Remove approval</Button>}
      {onward && (
        <Choice label="Next step" value={onward.value} save={onward.set} choices={{ continue: 'continue with the next step', end: 'end the workflow', ...Object.fromEntries(onward.names.map((name) => [name, `go to ${heading(name)}`])) }} />
      )}
      {rest.length > 0 && (
        <Choice label="More" value="" save={(id) => setOpened([...opened, id])} choices={{ '': 'Add an option …', ...Object.fromEntries(rest.map(({ field, of }) => [id(of, field), field.label])) }} />
      )}
      <footer><Button look="stop" onPress={remove}><Delete size={16} />Delete step</Button></footer>
    </form>
  )
}

interface StepFieldProps { field: Known; of: Block; text: string; seen: RunSample | null; catalog: Catalog; change: (changes: (now: Workflow) => Changes) => void }

/** Renders one field of a step with the control that suits its type. */
function StepField({ field, of, text, seen, catalog, change }: StepFieldProps) {
  const { keys, label, as, choices, hint } = field
  const node = nodeAt(of, keys)
  const old = node && isScalar(node) ? source(text, node as Scalar) : ''
  const set = (value: Plain) => change((now) => (value === '' && !field.keepsEmpty ? clear(now, of.path, keys) : put(now, of.path, keys, value)))
  const setParts = (yaml: string) => change((now) => (yaml.trim() === '' ? clear(now, of.path, keys) : rewrite(now, of.path, keys, yaml)))
  const plain = !node || isScalar(node)
  const formula = plain && old.trim().startsWith('${')

  if (as === 'time' && !formula) {
    const now = time(json(node))
    if (now || !node) return <Time label={label} value={now} save={(next) => (next === null ? setParts('') : plain ? set(iso(next)) : setParts(isMap(node) && node.flow ? flow({ [next.unit]: next.amount }) : `${next.unit}: ${next.amount}`))} />
  }
  if ((as === 'people' || as === 'channels' || as === 'arguments') && (!node || (isSeq(node) && node.items.every((item) => isScalar(item))))) {
    const picker = { label, values: isSeq(node) ? node.items.map((item) => source(text, item as Scalar)) : [], onChange: (next: string[]) => setParts(next.length === 0 ? '' : flow(next)) }
    if (as !== 'arguments') return as === 'people' ? <ApproverPicker {...picker} /> : <ChannelPicker {...picker} />
    const given = nodeAt(of, ['with', 'arguments'])
    return <ArgumentPicker {...picker} names={isMap(given) ? given.items.map(({ key }) => String(key)) : []} />
  }
  const escalation = /^with(\.approval)?\.escalate$/.test(keys.join('.')) && (json(node) ?? [])
  if (isPlainEscalation(escalation)) return <Escalations steps={escalation} save={(next) => setParts(next.length === 0 ? '' : flow(next))} />
  if (as === 'condition' && plain) return <Condition label={label} when={old} seen={seen} save={set} />
  if (as === 'yes' && plain) return <Choice label={label} value={old} save={(next) => set(next === '' ? '' : next === 'true')} choices={{ '': 'default', true: 'yes', false: 'no' }} />
  if (choices && plain && !formula) return <Choice label={label} value={old} save={set} choices={{ ...(old === '' || old in choices ? {} : { [old]: old }), ...(field.wanted && old ? {} : { '': 'default' }), ...choices }} />
  if ((as === 'tool' || as === 'agent' || as === 'model' || as === 'crew') && plain && !formula) {
    const names = (catalog[`${as}s`] ?? []).map(({ name }) => name)
    if (names.length > 0) return <Choice label={label} value={old} save={set} hint={catalog.tools.find(({ name }) => as === 'tool' && name === old)?.description} choices={Object.fromEntries([...new Set([old, ...names])].map((name) => [name, name]))} />
  }
  if (as === 'values' && (!node || isMap(node))) {
    const tool = keys.join('.') === 'with.arguments' ? catalog.tools.find(({ name }) => name === of.task?.getIn(['with', 'tool'])) : undefined
    const root = (tool?.parameters ?? {}) as Schema
    return <Values label={label} keys={keys} of={of} text={text} seen={seen} change={change} schema={simplified(root, root)} root={root} />
  }
  if (!plain || as === 'parts') return <Field label={label} value={node ? (plain ? old : partsSource(text, node)) : ''} hint={hint} code long seen={seen} save={plain && node ? (next) => (next.includes('\n') || /^[[{]/.test(next) ? setParts(next) : set(next)) : setParts} />
  return <Field label={label} value={old} hint={hint} seen={seen} long={field.keepsEmpty || (as === 'long' && old.length > 40)} save={(next) => set(isNumeric(node, as) ? (parseNumber(next) ?? next) : next)} />
}

const json = (node: Node | undefined): unknown => (node as Scalar | undefined)?.toJSON()

const isNumeric = (node: Node | undefined, as?: string) => as === 'number' || (isScalar(node) && typeof node.value === 'number')

/** Edits the cases of a switch: the condition of each, and its target unless the diagram draws it as a branch. */
function SwitchCases({ workflow, block, seen, change }: { workflow: Workflow; block: Block; seen: RunSample | null; change: StepFieldProps['change'] }) {
  const list = listAt(workflow, block.path.slice(0, -2) as Path)!
  const at = block.path.at(-2) as number
  const lanes = lanesOf(list, at)
  const cases = casesOf(block)
  const others = list.blocks.map(({ name }) => name).filter((name) => name !== block.name)
  const add = () => {
    let name = 'newBranch'
    for (let i = 2; cases.some(({ key }) => key === name); i++) name = `newBranch${i}`
    const then = !lanes || lanes.meet === at + 1 ? 'continue' : (list.blocks[lanes.meet]?.name ?? 'exit')
    change((now) => addCase(now, block.path, name, defaultBranch(seen?.known ?? []).when, then))
  }
  return (
    <>
      {cases.map(({ key, when, then }, i) => {
        const busy = lanes && lanes.lanes[i]!.from < lanes.lanes[i]!.to
        return (
          <fieldset key={i} className={css.case}>
            <legend>{heading(key)}</legend>
            {when === null ? <p>Default branch, taken when no condition matches.</p> : <Condition label="If" when={when} seen={seen} save={(next) => next && change((now) => put(now, block.path, ['switch', i, key, 'when'], next))} />}
            <Field label="Branch name" value={key} code save={(next) => change((now) => renameCase(now, block.path, i, next))} />
            {!lanes && <Choice label="Then" value={then} save={(next) => change((now) => put(now, block.path, ['switch', i, key, 'then'], next))} choices={{ continue: 'continue with the next step', end: 'end the workflow', exit: 'exit this block', ...Object.fromEntries(others.map((name) => [name, `go to ${heading(name)}`])) }} />}
            {cases.length > 1 && !busy && <Button look="quiet" onPress={() => change((now) => removeCase(now, block.path, i))}><Delete size={15} />Remove branch</Button>}
          </fieldset>
        )
      })}
      <Button onPress={add}><Add size={15} />Add branch</Button>
    </>
  )
}
