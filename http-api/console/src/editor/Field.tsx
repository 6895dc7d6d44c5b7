import { useRef, useState } from 'react'
import { Button, Input, Label, Text, TextArea, TextField } from 'react-aria-components'
import { Close, Formula } from '../ui/icons'
import { bare } from '../workflow/condition'
import { fieldNames } from './fieldNames'
import css from './Form.module.css'
import type { RunSample } from './useSample'
import { useEvaluation } from './useEvaluation'
import { ValueMenu } from './ValueMenu'

interface Props {
  label: string
  value: string
  hint?: string
  /** Uses a monospace font, for names and YAML. */
  code?: boolean
  long?: boolean
  /** The values that can be inserted. */
  seen?: RunSample | null
  save: (value: string) => void
  remove?: () => void
}

/** A text field that saves on blur. It shows plain references to fields by name. An expression is previewed against the values of a recent run. */
export function Field({ label, value: source, hint, code, long, seen = null, save, remove }: Props) {
  const [asSource, setAsSource] = useState(false)
  const names = fieldNames(code || asSource || source.includes('‹') ? [] : (seen?.known ?? []))
  const value = names.show(source)
  const [draft, setDraft] = useState(value)
  const [last, setLast] = useState(value)
  const [here, setHere] = useState(false)
  if (last !== value) { setLast(value); setDraft(value) }
  const input = useRef<HTMLInputElement & HTMLTextAreaElement>(null)
  const formula = draft.trim().startsWith('${')
  const outcome = useEvaluation(here && formula ? bare(draft) : null, seen?.values ?? null)
  const done = (now = draft) => { if (now !== value) save(names.parse(now)) }
  // The caret is counted from the end, which an insertion does not move. It also outlives an input that grows into a text area.
  const afterCaret = useRef(0)
  const caretIn = (text: string) => Math.max(0, text.length - afterCaret.current)
  const leave = () => {
    afterCaret.current = draft.length - (input.current?.selectionStart ?? draft.length)
    setHere(false)
    done()
  }
  const resume = () => {
    const field = input.current!
    field.focus()
    field.setSelectionRange(caretIn(field.value), caretIn(field.value))
  }
  const insert = (path: string) => {
    const at = caretIn(draft)
    const inside = formula && at > draft.indexOf('${') + 1 && at <= draft.lastIndexOf('}')
    const reference = names.show(`\${ ${path} }`)
    const next = draft.trim() === '' ? reference : `${draft.slice(0, at)}${inside ? path : reference}${draft.slice(at)}`
    setDraft(next)
    done(next)
  }
  const rows = Math.min(8, Math.max(value.split('\n').length, Math.ceil(value.length / 44)))
  return (
    <TextField className={css.field!} value={draft} onChange={setDraft} onFocus={() => setHere(true)} onBlur={leave}>
      <span className={css.head}>
        <Label>{label}</Label>
        {formula && <span className={css.formula}><Formula size={13} aria-hidden />expression</span>}
        {value !== source && <Button className={css.small!} aria-label={`Edit ${label} as an expression`} onPress={() => setAsSource(true)}><Formula size={13} /></Button>}
        {seen && <ValueMenu label={label} values={seen.known} insert={insert} onInserted={resume} />}
        {remove && <Button className={css.small!} aria-label={`Remove ${label}`} onPress={remove}><Close size={13} /></Button>}
      </span>
      {long || rows > 1
        ? <TextArea ref={input} rows={Math.max(rows, 2)} data-code={formula || code || undefined} />
        : <Input ref={input} data-code={formula || code || undefined} onKeyDown={(event) => event.key === 'Enter' && done()} />}
      {outcome ? <span className={css.gives} data-bad={!outcome.good || undefined} role="status">{outcome.good ? <>Result: <b>{outcome.words}</b></> : outcome.words}</span> : hint && <Text slot="description">{hint}</Text>}
    </TextField>
  )
}
