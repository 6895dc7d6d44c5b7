import { EditError } from './edit'
import { begin, record, type History } from './history'
import { inSequence } from './sections'
import type { Changes } from './text'
import { read, type Workflow } from './tree'

/**
 * Holds the text that is being edited. Each edit is computed from the text to which it is applied, because a control can report
 * several times before the page is rendered again.
 */
export class HistoryStore {
  private history: History
  private readonly listeners = new Set<() => void>()

  constructor(text: string) {
    this.history = begin(text)
  }

  readonly current = (): History => this.history

  readonly subscribe = (listener: () => void) => {
    this.listeners.add(listener)
    return () => void this.listeners.delete(listener)
  }

  update(next: (history: History) => History) {
    this.history = next(this.history)
    for (const listener of this.listeners) listener()
  }

  /** Applies an edit as one undo step. Throws an `EditError` if the YAML is invalid, or would become invalid. */
  edit(label: string, changes: (workflow: Workflow) => Changes) {
    const workflow = read(this.history.text)
    if (workflow.faults.length > 0) throw new EditError('The YAML is invalid. Correct it in the YAML tab first.')
    this.update((history) => record(history, inSequence(changes)(workflow), label))
  }
}
