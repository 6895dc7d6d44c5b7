import { isMap, stringify, type Node } from 'yaml'
import { clear, EditError, flow, put, rewrite, type Keys } from './edit'
import { whole } from './history'
import type { Plain } from './scalar'
import { apply, type Changes } from './text'
import { pairOf, read, type Workflow } from './tree'

/** An edit of the top-level sections of a definition, such as `input` and `schedule`. */
export type SectionEdit = (workflow: Workflow) => Changes

/** Combines edits into one. Each sees the result of the previous one. */
export const inSequence = (...edits: SectionEdit[]): SectionEdit => (workflow) => {
  let current = workflow
  for (const edit of edits) {
    current = read(apply(current.text, edit(current)))
    if (current.faults.length > 0) throw new EditError('The form cannot change this part of the definition. Edit it in the YAML tab.')
  }
  return whole(workflow.text, current.text)
}

/** Sets the value at a path, or removes it if the value is undefined. The rest of the text stays as it is. */
export const setValue = (keys: Keys, value: unknown): SectionEdit => (workflow) => {
  const exists = workflow.document.hasIn(keys)
  if (value === undefined) return exists ? clear(workflow, [], keys) : []
  const created = workflow.document.has(keys[0]) ? null : addSection(workflow, keys, value)
  if (created) return created
  return typeof value === 'object' ? rewrite(workflow, [], keys, flow(value)) : put(workflow, [], keys, value as Plain)
}

/** Writes a new section above the steps, where readers expect it. Returns null if the layout does not allow that. */
function addSection({ text, document }: Workflow, keys: Keys, value: unknown): Changes | null {
  const root = document.contents
  const stepsAt = isMap(root) && !root.flow ? (pairOf(root, 'do')?.key as Node | undefined)?.range?.[0] : undefined
  if (stepsAt === undefined || text[stepsAt - 1] !== '\n') return null
  const comments = /(?:^#.*\r?\n)*$(?![^])/m.exec(text.slice(0, stepsAt))?.[0] ?? ''
  const section = `${stringify(keys.reduceRight((inner, key) => ({ [key]: inner }), value))}\n`
  const at = stepsAt - comments.length
  return [{ from: at, to: at, insert: text.includes('\r\n') ? section.replaceAll('\n', '\r\n') : section }]
}
