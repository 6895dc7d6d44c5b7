export interface ServerSentEvent { id: string; event: string; data: string }

/** Parses the complete server-sent events in a buffer. An incomplete event is returned as `rest`. */
export function parseEvents(text: string): { events: ServerSentEvent[]; rest: string } {
  const parts = text.replaceAll('\r\n', '\n').split('\n\n')
  const rest = parts.pop()!
  const events = parts.map((part) => {
    const event: ServerSentEvent = { id: '', event: 'message', data: '' }
    const data: string[] = []
    for (const line of part.split('\n')) {
      const at = line.indexOf(':')
      const field = at < 0 ? line : line.slice(0, at)
      const value = at < 0 ? '' : line.slice(at + 1).replace(/^ /, '')
      if (field === 'data') data.push(value)
      else if (field === 'id' || field === 'event') event[field] = value
    }
    return { ...event, data: data.join('\n') }
  })
  return { events: events.filter(({ data }) => data !== ''), rest }
}
