import type { Schemas } from '../api/gateway'
import { sessionPath, type Remark } from '../conversation/fromCrew'
import { toPart, type Entry } from '../conversation/model'

export type WordsEvent = Schemas['CrewWords']

/** What the members of a run and of its nested crews have said. */
export interface Words {
  remarks: WordsEvent[]
  /** The position of the newest remark of each run. A stream that starts again repeats the earlier ones. */
  positions: Record<string, number>
  /** The replies that are being written, by run and speaker. */
  partial: Record<string, WordsEvent>
}

export const NO_WORDS: Words = { remarks: [], positions: {}, partial: {} }

export function applyEvents(before: Words, events: WordsEvent[]): Words {
  const [positions, partial] = [{ ...before.positions }, { ...before.partial }]
  const added: WordsEvent[] = []
  for (const event of events) {
    const speaker = `${event.run} ${event.by}`
    if (event.type === 'words') partial[speaker] = { ...event, text: (event.first ? '' : partial[speaker]?.text ?? '') + event.text }
    else if (event.position! > (positions[event.run] ?? 0)) {
      positions[event.run] = event.position!
      added.push(event)
      delete partial[speaker]
    }
  }
  return { remarks: added.length > 0 ? [...before.remarks, ...added] : before.remarks, positions, partial }
}

export const ownRemarks = (run: string, remarks: WordsEvent[]): Remark[] => remarks.filter((it) => it.run === run) as Remark[]

export const nestedEntries = (run: string, remarks: WordsEvent[]): Entry[] => remarks.filter((it) => it.run !== run).map(({ run: child, position, crew, by, to, at, text, data, session }) => ({
  id: `${child}/${position}`, role: 'assistant', speaker: by, detail: `${to ? `to ${to} ` : ''}in the crew ${crew}`, at,
  parts: [data === undefined ? toPart(text) : { type: 'data', value: data }],
  link: session ? { label: 'Session', href: sessionPath(by, session) } : undefined,
}))

export const partialEntries = (run: string, partial: Words['partial']): Entry[] => Object.entries(partial).map(([speaker, { run: own, crew, by, text }]) => ({
  id: speaker, role: 'assistant', speaker: by, detail: own === run ? 'is writing …' : `is writing in the crew ${crew} …`, parts: [{ type: 'text', text }],
}))
