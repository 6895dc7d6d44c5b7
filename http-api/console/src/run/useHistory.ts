import { useEffect, useMemo, useRef, useState } from 'react'
import { parseExactJson } from '../api/exactJson'
import { follow } from '../api/stream'
import { isJobId } from '../ui/runs'
import { isOver, summarize, type HistoryEvent } from './history'

const SHORT = 150
const NONE: HistoryEvent[] = []

/**
 * Streams a run's history from the start. `changed` is called when events arrive. The stream goes on whenever `endedAt` changes, as after a retry.
 * An empty ID has no history. Each model call of a job repeats the whole conversation, so a job's history is read without that content.
 */
export function useHistory(id: string, endedAt?: string, changed?: () => void) {
  const [drawn, setDrawn] = useState({ id, events: NONE })
  const events = drawn.id === id ? drawn.events : NONE
  const [up, setUp] = useState(true)
  const heard = useRef<HistoryEvent[]>([])
  const heardOf = useRef(id)
  const tellOthers = useRef(changed)
  useEffect(() => { tellOthers.current = changed })
  useEffect(() => {
    if (heardOf.current !== id) heard.current = []
    heardOf.current = id
    if (id === '') return undefined
    const stop = new AbortController()
    let due = 0
    // A long history arrives in hundreds of chunks, so it is rendered less often. The final event is rendered immediately.
    const draw = () => { due = 0; setDrawn({ id, events: [...heard.current] }); tellOthers.current?.() }
    void follow(`/v1/runs/${encodeURIComponent(id)}/history${isJobId(id) ? '?modelContent=false' : ''}`, {
      last: String(heard.current.at(-1)?.seq ?? ''), signal: stop.signal, onConnection: setUp, done: () => isOver(heard.current),
      onEvents: (sent) => {
        const seen = heard.current.at(-1)?.seq ?? 0
        for (const event of sent.map(({ data }) => parseExactJson(data) as HistoryEvent)) if (event.seq > seen) heard.current.push(event)
        if (isOver(heard.current.slice(-1))) { clearTimeout(due); draw() }
        else due ||= window.setTimeout(draw, heard.current.length < SHORT ? 100 : 700)
      },
    })
    return () => { stop.abort(); if (due) { clearTimeout(due); draw() } }
  }, [id, endedAt])
  return { events, up, ...useMemo(() => summarize(events), [events]) }
}
