import { useEffect, useRef, useState } from 'react'
import { defaultKeymap, indentWithTab } from '@codemirror/commands'
import { yaml } from '@codemirror/lang-yaml'
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language'
import { Annotation, EditorState, StateEffect, StateField } from '@codemirror/state'
import { Decoration, EditorView, highlightActiveLine, keymap, lineNumbers, type DecorationSet } from '@codemirror/view'
import { tags } from '@lezer/highlight'
import { whole } from '../workflow/history'
import type { Changes } from '../workflow/text'
import type { Range } from '../workflow/tree'

/** Marks external changes so that they are not reported back. The page owns the undo history. */
const outside = Annotation.define<boolean>()
const mark = StateEffect.define<Range | null>()
const marked = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(lines, { state, changes, effects }) {
    lines = lines.map(changes)
    for (const effect of effects) if (effect.is(mark)) {
      const range = effect.value
      const first = range ? state.doc.lineAt(range.from).number : 1
      const last = range ? state.doc.lineAt(Math.min(range.to, state.doc.length)).number : 0
      lines = Decoration.set(Array.from({ length: Math.max(0, last - first + 1) }, (_, i) => Decoration.line({ class: 'cm-step' }).range(state.doc.line(first + i).from)))
    }
    return lines
  },
  provide: (field) => EditorView.decorations.from(field),
})

/** Indents wrapped lines so that the nesting stays visible. */
const hanging = EditorView.decorations.compute(['doc'], ({ doc }) => Decoration.set(Array.from({ length: doc.lines }, (_, i) => {
  const line = doc.line(i + 1)
  const by = line.text.search(/\S|$/) + 2
  return Decoration.line({ attributes: { style: `padding-left: calc(${by}ch + 6px); text-indent: -${by}ch` } }).range(line.from)
})))

const colours = HighlightStyle.define([
  { tag: [tags.definition(tags.propertyName), tags.propertyName], color: 'var(--blue)' },
  { tag: tags.comment, color: 'var(--ink-3)', fontStyle: 'italic' },
  { tag: [tags.string, tags.content], color: 'var(--ink)' },
  { tag: [tags.punctuation, tags.separator, tags.bracket], color: 'var(--ink-3)' },
])

const look = EditorView.theme({
  '&': { fontSize: '13px', height: '100%', backgroundColor: 'transparent', color: 'var(--ink)' },
  '.cm-scroller': { fontFamily: 'var(--mono)', lineHeight: '1.55' },
  '.cm-gutters': { backgroundColor: 'transparent', color: 'var(--ink-3)', border: 'none' },
  '.cm-activeLine': { backgroundColor: 'color-mix(in srgb, var(--hover) 60%, transparent)' },
  '.cm-step': { backgroundColor: 'var(--blue-soft)', boxShadow: 'inset 3px 0 var(--blue)' },
  '&.cm-focused': { outline: 'none' },
  '.cm-cursor': { borderLeftColor: 'var(--ink)' },
  '&.cm-focused .cm-selectionBackground, ::selection': { backgroundColor: 'var(--blue-soft) !important' },
})

interface Props { text: string; step: Range | null; change: (changes: Changes) => void; undo: () => void; redo: () => void }

export default function TextView({ text, step, ...callbacks }: Props) {
  const [begun] = useState(text)
  const [from, to] = [step?.from, step?.to]
  const host = useRef<HTMLDivElement>(null)
  const view = useRef<EditorView>(null)
  const latest = useRef(callbacks)
  useEffect(() => void (latest.current = callbacks))
  useEffect(() => {
    const run = (what: 'undo' | 'redo') => () => { latest.current[what](); return true }
    // In a shadow root, CodeMirror uses constructed style sheets, which a strict content security policy allows.
    const root = host.current!.shadowRoot ?? host.current!.attachShadow({ mode: 'open' })
    const parent = root.appendChild(document.createElement('div'))
    parent.style.height = '100%'
    view.current = new EditorView({
      parent, root,
      state: EditorState.create({
        doc: begun,
        extensions: [
          lineNumbers(), highlightActiveLine(), yaml(), syntaxHighlighting(colours), look, marked,
          keymap.of([{ key: 'Mod-z', run: run('undo') }, { key: 'Mod-y', run: run('redo') }, { key: 'Mod-Shift-z', run: run('redo') }, ...defaultKeymap, indentWithTab]),
          EditorView.contentAttributes.of({ 'aria-label': 'Workflow YAML', tabindex: '0' }),
          EditorView.lineWrapping, hanging,
          EditorView.updateListener.of(({ docChanged, transactions, changes }) => {
            if (!docChanged || transactions.some((one) => one.annotation(outside))) return
            const made: { from: number; to: number; insert: string }[] = []
            changes.iterChanges((from, to, _a, _b, insert) => made.push({ from, to, insert: insert.toString() }))
            latest.current.change(made)
          }),
        ],
      }),
    })
    return () => { view.current?.destroy(); parent.remove() }
  }, [begun])
  useEffect(() => {
    const changes = whole(view.current!.state.doc.toString(), text)
    if (changes.length > 0) view.current!.dispatch({ changes: [...changes], annotations: outside.of(true) })
  }, [text])
  useEffect(() => {
    const effects: StateEffect<unknown>[] = [mark.of(from === undefined || to === undefined ? null : { from, to })]
    if (from !== undefined && !view.current!.hasFocus) effects.push(EditorView.scrollIntoView(from, { y: 'start', yMargin: 60 }))
    view.current!.dispatch({ effects })
  }, [from, to])
  return <div ref={host} style={{ height: '100%', minHeight: 0 }} />
}
