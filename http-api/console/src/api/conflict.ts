import type { FieldChange } from './merge'

/** Somebody else's change that has stopped a save or a deletion. */
export interface Conflict {
  name: string
  /** The path of the resource, as the audit log names it. */
  target: string
  /** The resource as it is now. It is absent if it was deleted. */
  current: { version?: string; author?: string; createdAt?: string; updatedAt?: string } | undefined
  changes: FieldChange[]
  deletes: boolean
}

interface Question extends Conflict {
  answer: (goesOn: boolean) => void
}

let waiting: Question[] = []
const listeners = new Set<() => void>()

function replaceWaiting(next: Question[]): void {
  waiting = next
  for (const listener of listeners) listener()
}

/** Shows the conflict, and resolves with whether the user goes on. */
export function askAbout(conflict: Conflict): Promise<boolean> {
  return new Promise((resolve) => {
    const question: Question = {
      ...conflict,
      answer(goesOn) {
        replaceWaiting(waiting.filter((other) => other !== question))
        resolve(goesOn)
      },
    }
    replaceWaiting([...waiting, question])
  })
}

/** Returns the conflict that the user must answer next. */
export const nextConflict = (): Question | undefined => waiting[0]

export function watchConflicts(listener: () => void): () => void {
  listeners.add(listener)
  return () => listeners.delete(listener)
}
