import { parseEvents, type ServerSentEvent } from './sse'
import { signIn } from './gateway'
import { PREFIX } from './prefix'

const RETRY_DELAYS_MS = [250, 500, 1_000, 2_000, 4_000]
/** The gateway sends a heartbeat every 15 s. A connection that is silent for this long is considered dead. */
const IDLE_TIMEOUT_MS = 40_000

interface StreamOptions { last?: string; signal: AbortSignal; onEvents: (events: ServerSentEvent[]) => void; /** Reports whether the stream is connected. */ onConnection?: (up: boolean) => void; /** Returns whether the stream may end. */ done?: () => boolean }

/** Follows an event stream until it is aborted. After a disconnect, it resumes from the last event received. */
export async function follow(path: string, { last = '', signal, onEvents, onConnection, done = () => false }: StreamOptions): Promise<void> {
  for (let tries = 0; !signal.aborted; tries++) {
    const quiet = new AbortController()
    let timer = setTimeout(() => quiet.abort(), IDLE_TIMEOUT_MS)
    try {
      const answer = await fetch(PREFIX + path, { headers: { Accept: 'text/event-stream', ...(last && { 'Last-Event-ID': last }) }, signal: AbortSignal.any([signal, quiet.signal]) })
      if (answer.status === 401) return signIn()
      if (answer.status === 403 || answer.status === 404) return
      if (answer.ok && answer.body) {
        onConnection?.(true)
        const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader()
        let text = ''
        for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
          clearTimeout(timer)
          timer = setTimeout(() => quiet.abort(), IDLE_TIMEOUT_MS)
          const { events, rest } = parseEvents(text + piece.value)
          text = rest
          if (events.length === 0) continue
          tries = 0
          last = events.findLast(({ id }) => id !== '')?.id ?? last
          onEvents(events)
        }
        if (done()) return
      }
    } catch {
      // Every connection failure is retried below.
    } finally {
      clearTimeout(timer)
    }
    if (signal.aborted) return
    onConnection?.(false)
    await new Promise((resolve) => setTimeout(resolve, RETRY_DELAYS_MS[Math.min(tries, RETRY_DELAYS_MS.length - 1)]))
  }
}
