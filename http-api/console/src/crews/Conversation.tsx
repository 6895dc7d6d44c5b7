import { useEffect, useMemo, useState, type CSSProperties } from 'react'
import { gateway, unwrap } from '../api/gateway'
import { follow } from '../api/stream'
import { ConversationView } from '../conversation/ConversationView'
import { fromCrew } from '../conversation/fromCrew'
import { mergeByTime, type Entry } from '../conversation/model'
import { ActionDialog } from '../forms/ActionDialog'
import type { HistoryEvent } from '../run/history'
import { Button } from '../ui/Button'
import { Card } from '../ui/Table'
import css from './Crews.module.css'
import { applyEvents, nestedEntries, NO_WORDS, ownRemarks, partialEntries, type WordsEvent } from './words'

const SHOWN = 30

/** The conversation in which crews speak. */
const MAIN = 'main'

/**
 * Shows the messages of a crew conversation live, beside a sequence diagram with one line per member.
 * The main conversation also has the messages of nested crews, and the replies that members are still writing.
 */
export default function Conversation({ run, name, live, events }: { run: string; name: string; live: boolean; events: HistoryEvent[] }) {
  const [words, setWords] = useState(NO_WORDS)
  const [most, show] = useState(SHOWN)
  useEffect(() => {
    const stop = new AbortController()
    void follow(`/v1/runs/${run}/${name === MAIN ? 'words' : `conversations/${name}`}?limit=500`, {
      signal: stop.signal, done: () => !live,
      onEvents: (sent) => setWords((before) => applyEvents(before, sent.map(({ data }) => ({ type: 'remark', run, ...JSON.parse(data) }) as WordsEvent))),
    })
    return () => stop.abort()
  }, [run, name, live])
  const remarks = useMemo(() => ownRemarks(run, words.remarks), [run, words.remarks])
  const all = useMemo(() => mergeByTime(fromCrew(name, remarks, events), nestedEntries(run, words.remarks)), [run, name, remarks, words.remarks, events])
  const shown = all.slice(-most)
  const writing = live ? partialEntries(run, words.partial) : []
  const recipients = new Map(remarks.map(({ position, to }) => [String(position), to]))
  const names = [...new Set([...shown, ...writing].flatMap(({ id, speaker }) => [speaker, recipients.get(id) ?? speaker]))]
  if (names.length === 0) return null
  const arrow = ({ id, speaker }: Entry) => {
    const [from, to] = [names.indexOf(speaker), names.indexOf(recipients.get(id) ?? speaker)]
    const place = { '--by': from, '--from': Math.min(from, to), '--span': Math.abs(to - from) } as CSSProperties
    return <div className={css.lines} aria-hidden style={place}>{to !== from && <i data-back={to < from || undefined} />}</div>
  }
  return (
    <Card title={name === MAIN ? 'Conversation' : `Conversation: ${name}`} actions={live && remarks.length > 0 && (
      <ActionDialog button="Send message …" look="plain" title="Send a message to the crew" act="Send" fields={[{ name: 'text', label: 'Message', needed: true, lines: 3, prose: true, hint: 'Each member receives the message before its next model call' }]}
        send={({ text }) => unwrap(gateway.POST('/v1/runs/{id}/conversations/{conversation}', { params: { path: { id: run, conversation: name } }, body: { text: text! } }))} />
    )}>
      {all.length > most && <Button look="quiet" onPress={() => show(most + 10 * SHOWN)}>Show earlier messages ({all.length - most})</Button>}
      <div className={css.sequence} style={{ '--lines': names.length } as CSSProperties}>
        <p className={css.names} aria-hidden>{names.map((it) => <b key={it} title={it}>{it}</b>)}</p>
        <ConversationView entries={shown} gutter={arrow} live />
        {/* A screen reader announces a reply once, when it is complete. */}
        {writing.length > 0 && <ConversationView entries={writing} gutter={arrow} label="Replies in progress" />}
      </div>
    </Card>
  )
}
