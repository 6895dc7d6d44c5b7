import { useEffect, useRef, useState } from 'react'
import { randomId, signIn } from '../api/gateway'
import { PREFIX } from '../api/prefix'
import { streamReply, type ChatMessage } from './streamReply'

/** A message with its reply. `id` is the tag by which the call is found in the call log. */
export interface Turn { id: string; model: string; message: string; reply: string; state: 'streaming' | 'complete' | 'cut' | 'stopped' | 'failed'; error?: string }

interface Request { model: string; team: string; instructions: string; message: string }

export const PLAYGROUND_TAG = 'playground'

/** Holds a conversation with a model. Its calls are ordinary calls of the signed-in user. */
export function usePlayground() {
  const [turns, setTurns] = useState<Turn[]>([])
  const running = useRef<AbortController>(undefined)
  const stop = () => running.current?.abort()
  useEffect(() => () => running.current?.abort(), [])

  async function send({ model, team, instructions, message }: Request) {
    const id = randomId().slice(0, 12)
    const update = (change: (turn: Turn) => Partial<Turn>) => setTurns((all) => all.map((turn) => (turn.id === id ? { ...turn, ...change(turn) } : turn)))
    const messages: ChatMessage[] = [
      ...(instructions.trim() ? [{ role: 'system' as const, content: instructions }] : []),
      ...turns.filter(({ state, reply }) => state !== 'failed' && reply !== '')
        .flatMap((turn): ChatMessage[] => [{ role: 'user', content: turn.message }, { role: 'assistant', content: turn.reply }]),
      { role: 'user', content: message },
    ]
    const { signal } = running.current = new AbortController()
    setTurns([...turns, { id, model, message, reply: '', state: 'streaming' }])
    try {
      const headers = { 'Content-Type': 'application/json', 'Signalbox-Tags': `${PLAYGROUND_TAG}=${id}`, ...(team && { 'Signalbox-Team': team }) }
      const response = await fetch(`${PREFIX}/v1/chat/completions`, { method: 'POST', headers, signal, body: JSON.stringify({ model, messages, stream: true }) })
      if (response.status === 401 && (await fetch(`${PREFIX}/v1/me`)).status === 401) signIn()
      const reason = await streamReply(response, (text) => update(({ reply }) => ({ reply: reply + text })))
      update(() => ({ state: reason === 'length' ? 'cut' : 'complete' }))
    } catch (failure) {
      update(() => (signal.aborted ? { state: 'stopped' } : { state: 'failed', error: (failure as Error).message }))
    }
  }

  return { turns, send, stop, isStreaming: turns.at(-1)?.state === 'streaming', clear: () => { stop(); setTurns([]) } }
}
