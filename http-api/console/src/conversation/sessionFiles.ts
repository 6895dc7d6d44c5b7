import type { Turn } from './fromSession'
import type { Attachment, Part } from './model'

/** The files of a session's messages, by the place of their message. */
export type SessionFiles = Record<string, Attachment[]>

const placeOf = (key: unknown, role: string, at: unknown) => `${key} ${role} ${Date.parse(String(at))}`
const metadata = (turn: Turn) => (turn.metadata ?? {}) as { key?: string; attachments?: string[] }

/** Returns the names and types of a message's files. A transcript does not have their content. */
export const fileLabels = (turn: Turn): string[] => metadata(turn).attachments ?? []

/** Returns the place and the value of the files in an exported event. The value may be or contain links to large values. */
export function filesOfEvent(event: Record<string, unknown>): [string, unknown] | undefined {
  const { key, at, brief, answer } = event as { key?: string; at?: string; brief?: { attachments?: unknown }; answer?: { attachments?: unknown } }
  if (brief?.attachments) return [placeOf(key, 'user', at), brief.attachments]
  return answer?.attachments ? [placeOf(key, 'agent', at), answer.attachments] : undefined
}

export function fileParts(turn: Turn, files: SessionFiles): Part[] {
  const labels = fileLabels(turn)
  const loaded = labels.length > 0 ? files[placeOf(metadata(turn).key, turn.role, turn.at)] : undefined
  return loaded?.map((file) => ({ type: 'file', label: `${file.name ?? 'A file'} (${file.mediaType})`, file })) ?? labels.map((label) => ({ type: 'file', label }))
}
