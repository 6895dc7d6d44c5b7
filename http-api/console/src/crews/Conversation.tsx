import { Link } from '@tanstack/react-router'
import { useEffect, useState, type CSSProperties } from 'react'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { follow } from '../api/stream'
import { Button } from '../ui/Button'
import { FormDialog } from '../ui/Form'
import { Card } from '../ui/Table'
import { clock } from '../ui/time'
import { Value } from '../ui/Value'
import css from './Crews.module.css'

type Remark = Schemas['Remark']
const SHOWN = 30
const VERBS: Record<Remark['kind'], string> = { say: 'to', reply: 'to', handoff: 'hands off to', ask: 'asks', tell: 'tells', answer: 'answers' }

/** Shows the messages of a crew conversation live, as a sequence diagram with one line per member. */
export function Conversation({ run, name, live }: { run: string; name: string; live: boolean }) {
  const [all, setAll] = useState<Remark[]>([])
  const [most, show] = useState(SHOWN)
  useEffect(() => {
    const stop = new AbortController()
    void follow(`/v1/runs/${run}/conversations/${name}?limit=500`, {
      signal: stop.signal, done: () => !live,
      onEvents: (sent) => setAll((before) => [...before, ...sent.map(({ data }) => JSON.parse(data) as Remark).filter(({ position }) => position > (before.at(-1)?.position ?? 0))]),
    })
    return () => stop.abort()
  }, [run, name, live])
  const shown = all.slice(-most)
  const names = [...new Set(shown.flatMap(({ by, to }) => (to ? [by, to] : [by])))]
  return (
    <Card title={name === 'main' ? 'Conversation' : `Conversation: ${name}`} actions={live && (
      <FormDialog button="Send message …" look="plain" title="Send a message to the crew" act="Send" fields={[{ name: 'text', label: 'Message', needed: true, lines: 3, prose: true, hint: 'Each member receives the message before its next model call' }]}
        send={({ text }) => unwrap(gateway.POST('/v1/runs/{id}/conversations/{conversation}', { params: { path: { id: run, conversation: name } }, body: { text: text! } }))} />
    )}>
      {all.length > most && <Button look="quiet" onPress={() => show(most + 10 * SHOWN)}>Show earlier messages ({all.length - most})</Button>}
      <div className={css.sequence} style={{ '--lines': names.length } as CSSProperties}>
        <p className={css.names} aria-hidden>{names.map((it) => <b key={it} title={it}>{it}</b>)}</p>
        <ol aria-live="polite">
          {shown.map(({ position, at, kind, by, to, text, data, session }) => {
            const [from, target] = [names.indexOf(by), names.indexOf(to ?? by)]
            return (
              <li key={position}>
                <div className={css.lines} aria-hidden style={{ '--by': from, '--from': Math.min(from, target), '--span': Math.abs(target - from) } as CSSProperties}>{target !== from && <i data-back={target < from || undefined} />}</div>
                <div className={css.words}>
                  <p className="quiet">{session ? <Link to="/agents/$name" params={{ name: by }} search={{ session } as never}>{by}</Link> : by}{to && ` ${VERBS[kind]} ${to}`}, {clock(at)}</p>
                  {data === undefined ? <p>{text}</p> : <Value value={data} />}
                </div>
              </li>
            )
          })}
        </ol>
      </div>
    </Card>
  )
}
