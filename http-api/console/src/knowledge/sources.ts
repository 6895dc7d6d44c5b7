import type { Schemas } from '../api/gateway'
import { countOf, plainInterval } from '../ui/quantities'
import { joinWords } from '../workflow/names'

/** Describes where the documents of a knowledge base come from. */
export function describeSources({ urls = [], folders = [], every = 'PT10M' }: Schemas['KnowledgeSources']): string {
  const read = [...(urls.length > 0 ? [countOf(urls.length, 'URL')] : []), ...(folders.length > 0 ? [countOf(folders.length, 'folder')] : [])]
  return read.length === 0 ? 'Uploads only' : `${joinWords(read)}, read every ${plainInterval(every)}`
}
