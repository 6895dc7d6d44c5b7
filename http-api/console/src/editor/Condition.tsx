import { useState } from 'react'
import { Button } from 'react-aria-components'
import { ExactNumber, parseNumber } from '../api/exactJson'
import { Add, Close, Formula } from '../ui/icons'
import { COMPARISONS, expression, rows, formatPath, type Comparison, type Condition as Rows } from '../workflow/condition'
import type { Plain } from '../workflow/scalar'
import { labelOf, type Suggestion } from '../workflow/suggestions'
import { Field } from './Field'
import css from './Form.module.css'
import type { RunSample } from './useSample'

interface Props { label: string; when: string; seen: RunSample | null; save: (when: string) => void }

/** Edits a simple condition as rows of comparisons, and any other condition as an expression. */
export function Condition({ label, when, seen, save }: Props) {
  const [asFormula, setAsFormula] = useState(false)
  const found: Rows | null = when.trim() === '' ? { join: 'and', rows: [] } : rows(when)
  const write = (next: Rows) => save(next.rows.length === 0 ? '' : expression(next, when || '${ }'))
  if (!found || asFormula) {
    return (
      <div className={css.condition}>
        <Field label={label} value={when} seen={seen} code long save={save} hint="An expression that evaluates to true or false" />
        {found && <Button className={css.small!} onPress={() => setAsFormula(false)}>Edit as rules</Button>}
      </div>
    )
  }
  const paths = (seen?.known ?? []).filter(({ path, value }) => rows(`${path} == true`) && !Array.isArray(value))
  const change = (i: number, part: Partial<Rows['rows'][number]>) => write({ ...found, rows: found.rows.map((row, k) => (k === i ? { ...row, ...part } : row)) })
  const find = (path: string) => paths.find((one) => one.path === path || one.alias === path)
  const sample = (path: string) => find(path)?.value
  const choices = (path: string) => find(path)?.choices
  const typed = (value: unknown) => (['string', 'number', 'boolean'].includes(typeof value) || value instanceof ExactNumber ? (value as Plain) : true)
  const more = () => {
    const path = paths.find((one) => !one.isReplaced && !found.rows.some(({ left }) => left === one.path))?.path
    if (!path) return setAsFormula(true)
    write({ ...found, rows: [...found.rows, { left: path, is: '==', right: typed(sample(path)) }] })
  }
  return (
    <fieldset className={css.condition}>
      <legend>{label}</legend>
      {found.rows.map(({ left, is, right }, i) => (
        <div key={i} className={css.row}>
          <Left left={find(left)?.path ?? left} label={i === 0 ? 'Field' : found.join} paths={paths} save={(path) => change(i, { left: path, right: sample(path) === undefined ? right : typed(sample(path)) })} />
          <select aria-label={`Comparison for ${formatPath(left)}`} value={is} onChange={(event) => change(i, { is: event.target.value as Comparison })}>
            {Object.entries(COMPARISONS).map(([sign, words]) => <option key={sign} value={sign}>{words}</option>)}
          </select>
          {typeof right === 'string' && choices(left)
            ? <select aria-label="Value" value={right} onChange={(event) => change(i, { right: event.target.value })}>{[...new Set([...choices(left)!, right])].map((choice) => <option key={choice}>{choice}</option>)}</select>
            : typeof right === 'boolean'
            ? <select aria-label="Value" value={String(right)} onChange={(event) => change(i, { right: event.target.value === 'true' ? true : event.target.value === 'false' ? false : '' })}><option value="true">yes</option><option value="false">no</option><option value="">text or number …</option></select>
            : <input aria-label="Value" defaultValue={right === null ? 'nothing' : String(right)} key={String(right)} onBlur={({ target }) => target.value !== (right === null ? 'nothing' : String(right)) && change(i, { right: parseOperand(target.value, sample(left) ?? right) })} />}
          <Button className={css.small!} aria-label={`Remove condition: ${formatPath(left)}`} onPress={() => write({ ...found, rows: found.rows.filter((_, k) => k !== i) })}><Close size={13} /></Button>
        </div>
      ))}
      <p className={css.tools}>
        <Button className={css.small!} onPress={more}><Add size={13} />condition</Button>
        {found.rows.length > 1 && (
          <select aria-label="Match" value={found.join} onChange={(event) => write({ ...found, join: event.target.value as Rows['join'] })}><option value="and">match all</option><option value="or">match any</option></select>
        )}
        <Button className={css.small!} onPress={() => setAsFormula(true)}><Formula size={13} />expression</Button>
      </p>
    </fieldset>
  )
}

/** Selects the field to compare, either from the suggestions or by its path. */
function Left({ left, label, paths, save }: { left: string; label: string; paths: Suggestion[]; save: (path: string) => void }) {
  const [typing, setTyping] = useState(false)
  if (typing) {
    return <input className={css.left} data-code aria-label={`${label} path`} defaultValue={left} key={left} ref={(field) => field?.focus()} onBlur={({ target }) => { setTyping(false); if (target.value.trim() !== left && rows(`${target.value.trim()} == true`)) save(target.value.trim()) }} />
  }
  return (
    <select className={css.left} aria-label={label} value={left} onChange={({ target }) => (target.value === '' ? setTyping(true) : save(target.value))}>
      {!paths.some(({ path }) => path === left) && <option value={left}>{formatPath(left)}</option>}
      {paths.filter(({ path, isReplaced }) => !isReplaced || path === left).map((it) => <option key={it.path} value={it.path}>{labelOf(it)}{it.detail && ` (${it.detail})`}</option>)}
      <option value="">other field …</option>
    </select>
  )
}

/** Converts typed text to the type of the value that it is compared with. */
function parseOperand(word: string, like: unknown): Plain {
  if (word === 'nothing' || word === 'null') return null
  if (typeof like !== 'string' && (word === 'true' || word === 'false')) return word === 'true'
  return typeof like !== 'string' || like === '' ? (parseNumber(word) ?? word) : word
}
