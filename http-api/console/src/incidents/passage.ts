const MAX_LENGTH = 400
export const MIN_PASSAGE_LENGTH = 8

function texts(value: unknown): string[] {
  if (typeof value === 'string') return [value]
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(texts) : []
}

/** Chooses the passage by which to search for some content: its longest line, without a client's line number or the marks of a cut. */
export function choosePassage(content: unknown): string {
  const lines = texts(content).flatMap((text) => text.split('\n')).map((line) => line.replace(/^\s*\d+(\t|→|: |\| )|^\s*(…|\.\.\.)|(…|\.\.\.)\s*$/g, '').trim())
  const longest = lines.reduce((best, line) => (line.length > best.length ? line : best), '')
  return longest.slice(0, MAX_LENGTH).replace(/[\ud800-\udbff]$/, '')
}
