import { cut, type Sent } from './cut'
import { signIn } from './gateway'

const PATIENCE = [250, 500, 1_000, 2_000, 4_000]
/** The gateway sends a heartbeat every 15 s. A connection that is silent for this long is considered dead. */
const SILENCE = 40_000

interface Ear { last?: string; signal: AbortSignal; hear: (events: Sent[]) => void; /** Reports whether the stream is connected. */ line?: (up: boolean) => void; /** Returns whether the stream may end. */ done?: () => boolean }

/** Follows an event stream until it is aborted. After a disconnect, it resumes from the last event received. */
export async function follow(path: string, { last = '', signal, hear, line, done = () => false }: Ear): Promise<void> {
  for (let tries = 0; !signal.aborted; tries++) {
    const quiet = new AbortController()
    let timer = setTimeout(() => quiet.abort(), SILENCE)
    try {
      const answer = await fetch(path, { headers: { Accept: 'text/event-stream', ...(last && { 'Last-Event-ID': last }) }, signal: AbortSignal.any([signal, quiet.signal]) })
      if (answer.status === 401) return signIn()
      if (answer.status === 403 || answer.status === 404) return
      if (answer.ok && answer.body) {
        line?.(true)
        const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader()
        let text = ''
        for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
          clearTimeout(timer)
          timer = setTimeout(() => quiet.abort(), SILENCE)
          const { events, rest } = cut(text + piece.value)
          text = rest
          if (events.length === 0) continue
          tries = 0
          last = events.findLast(({ id }) => id !== '')?.id ?? last
          hear(events)
        }
        if (done()) return
      }
    } catch {
      // Every connection failure is retried below.
    } finally {
      clearTimeout(timer)
    }
    if (signal.aborted) return
    line?.(false)
    await new Promise((resolve) => setTimeout(resolve, PATIENCE[Math.min(tries, PATIENCE.length - 1)]))
  }
}
