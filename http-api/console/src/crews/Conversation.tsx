import { useEffect, useMemo, useState, type CSSProperties } from 'react'
import { gateway, unwrap } from '../api/gateway'
import { follow } from '../api/stream'
import { ConversationView } from '../conversation/ConversationView'
import { fromCrew, type Remark } from '../conversation/fromCrew'
import type { Entry } from '../conversation/model'
import type { HistoryEvent } from '../run/history'
import { Button } from '../ui/Button'
import { FormDialog } from '../ui/Form'
import { Card } from '../ui/Table'
import css from './Crews.module.css'

const SHOWN = 30

/** Shows the messages of a crew conversation live, beside a sequence diagram with one line per member. */
export default function Conversation({ run, name, live, events }: { run: string; name: string; live: boolean; events: HistoryEvent[] }) {
  const [remarks, setRemarks] = useState<Remark[]>([])
  const [most, show] = useState(SHOWN)
  useEffect(() => {
    const stop = new AbortController()
    void follow(`/v1/runs/${run}/conversations/${name}?limit=500`, {
      signal: stop.signal, done: () => !live,
      onEvents: (sent) => setRemarks((before) => [...before, ...sent.map(({ data }) => JSON.parse(data) as Remark).filter(({ position }) => position > (before.at(-1)?.position ?? 0))]),
    })
    return () => stop.abort()
  }, [run, name, live])
  const all = useMemo(() => fromCrew(name, remarks, events), [name, remarks, events])
  const shown = all.slice(-most)
  const recipients = new Map(remarks.map(({ position, to }) => [String(position), to]))
  const names = [...new Set(shown.flatMap(({ id, speaker }) => [speaker, recipients.get(id) ?? speaker]))]
  const arrow = ({ id, speaker }: Entry) => {
    const [from, to] = [names.indexOf(speaker), names.indexOf(recipients.get(id) ?? speaker)]
    const place = { '--by': from, '--from': Math.min(from, to), '--span': Math.abs(to - from) } as CSSProperties
    return <div className={css.lines} aria-hidden style={place}>{to !== from && <i data-back={to < from || undefined} />}</div>
  }
  return (
    <Card title={name === 'main' ? 'Conversation' : `Conversation: ${name}`} actions={live && (
      <FormDialog button="Send message …" look="plain" title="Send a message to the crew" act="Send" fields={[{ name: 'text', label: 'Message', needed: true, lines: 3, prose: true, hint: 'Each member receives the message before its next model call' }]}
        send={({ text }) => unwrap(gateway.POST('/v1/runs/{id}/conversations/{conversation}', { params: { path: { id: run, conversation: name } }, body: { text: text! } }))} />
    )}>
      {all.length > most && <Button look="quiet" onPress={() => show(most + 10 * SHOWN)}>Show earlier messages ({all.length - most})</Button>}
      <div className={css.sequence} style={{ '--lines': names.length } as CSSProperties}>
        <p className={css.names} aria-hidden>{names.map((it) => <b key={it} title={it}>{it}</b>)}</p>
        <ConversationView entries={shown} gutter={arrow} live />
      </div>
    </Card>
  )
}
