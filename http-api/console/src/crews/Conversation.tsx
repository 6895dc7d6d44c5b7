import { useEffect, useMemo, useState } from 'react'
import { gateway, unwrap } from '../api/gateway'
import { follow } from '../api/stream'
import { TurnList } from '../conversation/TurnList'
import type { Progress } from '../conversation/turns'
import { ActionDialog } from '../forms/ActionDialog'
import { isOver, type HistoryEvent } from '../run/history'
import { Card } from '../ui/Table'
import { joinWords } from '../workflow/names'
import { ContinueButton } from './ContinueButton'
import css from './Crews.module.css'
import { crewTurns, STALLED, UNREAD, type CrewTurn } from './crewTurns'
import { applyEvents, NO_WORDS, type WordsEvent } from './words'

/** The conversation in which crews speak. */
const MAIN = 'main'
const MAX_NUMBERS = 6

interface ConversationProps {
  run: string
  name: string
  endedAt: string | undefined
  events: HistoryEvent[]
}

/** Shows the turns of a conversation live. The main conversation also has those of nested crews. */
export default function Conversation({ run, name, endedAt, events }: ConversationProps) {
  const live = !endedAt
  const words = useWords(run, name, endedAt)
  const { turns, unfinished } = useMemo(
    () => crewTurns(run, name, words, events, live),
    [run, name, words, events, live],
  )
  if (words.remarks.length + unfinished.length === 0) return null
  const stalls = numbersOf(turns, STALLED)
  const unread = numbersOf(turns, UNREAD)
  // The writes that a fork may repeat are known only when the whole history has been read.
  const canContinue = !live && isOver(events) && events.at(-1)?.type !== 'workflow.erased'
  const last = turns.findLast((it) => it.progress !== UNREAD)
  const actions = (turn: CrewTurn) =>
    canContinue && turn.endSeq && turn !== last && <ContinueButton run={run} atSeq={turn.endSeq} events={events} />
  return (
    <Card
      title={name === MAIN ? 'Conversation' : `Conversation: ${name}`}
      actions={
        <>
          {stalls && <p className={css.notice}>Stalled in {stalls}.</p>}
          <p role="status" className={css.notice}>
            {unread && `Sent too late for any member to read: ${unread}.`}
          </p>
          {live && words.remarks.some((it) => it.run === run) && <SendButton run={run} conversation={name} />}
        </>
      }
    >
      <TurnList turns={turns} unfinished={unfinished} actions={actions} />
    </Card>
  )
}

/** The stream starts again whenever the run ends, because only then does it tell which messages were never read. */
function useWords(run: string, name: string, endedAt: string | undefined) {
  const [words, setWords] = useState(NO_WORDS)
  useEffect(() => {
    const stop = new AbortController()
    void follow(`/v1/runs/${run}/${name === MAIN ? 'words' : `conversations/${name}`}?limit=500`, {
      signal: stop.signal,
      done: () => !!endedAt,
      onEvents: (sent) => {
        const events = sent.map(({ data }) => ({ type: 'remark', run, ...JSON.parse(data) }) as WordsEvent)
        setWords((before) => applyEvents(before, events))
      },
    })
    return () => stop.abort()
  }, [run, name, endedAt])
  return words
}

/** Names the turns that have this progress, as in "turns 4 and 9". */
function numbersOf(turns: CrewTurn[], progress: Progress): string | undefined {
  const all = turns.flatMap((it) => (it.progress === progress && it.number ? String(it.number) : []))
  const shown = all.length > MAX_NUMBERS ? [...all.slice(0, MAX_NUMBERS), `${all.length - MAX_NUMBERS} more`] : all
  return all.length > 0 ? `${all.length > 1 ? 'turns' : 'turn'} ${joinWords(shown)}` : undefined
}

function SendButton({ run, conversation }: { run: string; conversation: string }) {
  const hint =
    'Each member receives the message before its next model call. If none follows, the message is marked as never read.'
  const params = { path: { id: run, conversation } }
  return (
    <ActionDialog
      button="Send message …"
      look="plain"
      title="Send a message to the crew"
      act="Send"
      fields={[{ name: 'text', label: 'Message', needed: true, lines: 3, prose: true, hint }]}
      send={({ text }) =>
        unwrap(gateway.POST('/v1/runs/{id}/conversations/{conversation}', { params, body: { text } }))
      }
    />
  )
}
