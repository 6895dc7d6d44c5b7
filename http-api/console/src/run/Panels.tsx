import type { CSSProperties } from 'react'
import { ACTION_STATES } from '../pages/ActionTable'
import { StatusBadge, type State } from '../ui/StatusBadge'
import { useNow } from '../ui/now'
import { dollars } from '../ui/runs'
import { clock, span } from '../ui/time'
import { Value } from '../ui/Value'
import { heading } from '../workflow/names'
import type { Block } from '../workflow/tree'
import type { Call } from './history'
import css from './RunPage.module.css'
import type { useHistory } from './useHistory'
import { stepHeading, pointer, sentence, type Run } from './describe'

const MAX_ROWS = 60

/** Lists the calls that the run made to external systems. */
export function ExternalCalls({ calls, namesSteps }: { calls: Call[]; namesSteps: boolean }) {
  const titleOf = ({ task, target }: Call) => (namesSteps && stepHeading(task) !== 'Call' ? stepHeading(task) : target)
  const tools = calls.filter(({ agent }) => !agent)
  if (tools.length === 0) return null
  return (
    <section className={css.panel}>
      <h2>External calls</h2>
      <ul className={css.outside}>
        {tools.slice(-MAX_ROWS).map((call) => (
          <li key={call.key}>
            <StatusBadge state={ACTION_STATES[call.state][0]} word={false} small />
            <details>
              <summary><b>{titleOf(call)}</b><span>{titleOf(call) !== call.target && `${call.target}, `}{clock(call.at)}{call.attempts > 1 && `, attempt ${call.attempts}`}{call.state !== 'succeeded' && `, ${ACTION_STATES[call.state][1].toLowerCase()}`}</span></summary>
              {call.fault && <p className={css.fault}>{sentence(call.fault)}</p>}
              <p className="quiet">Arguments</p><Value value={call.what} />
              {call.answer !== undefined && <><p className="quiet">Result</p><Value value={call.answer} /></>}
              {call.idempotencyKey && <><p className="quiet">Idempotency key</p><code>{call.idempotencyKey}</code></>}
              {call.idempotencyKey !== call.key && <><p className="quiet">Call ID</p><code>{call.key}</code></>}
            </details>
          </li>
        ))}
      </ul>
      {tools.length > MAX_ROWS && <p className="quiet">Showing the last {MAX_ROWS} of {tools.length.toLocaleString('en')} calls.</p>}
    </section>
  )
}

/** Shows the messages between agents as a sequence diagram. */
export function AgentMessages({ calls, workflow }: { calls: Call[]; workflow: string }) {
  const talks = calls.filter(({ agent }) => agent)
  if (talks.length === 0) return null
  const agents = [...new Set(talks.map(({ target }) => target))].slice(0, 3)
  const said = talks.flatMap((call) => {
    const to = agents.indexOf(call.target) + 1
    if (to === 0) return []
    const from = agents.indexOf((call.what as { hop?: { from: string } } | undefined)?.hop?.from ?? '') + 1
    const answer = (call.answer as { message?: unknown } | undefined)?.message ?? call.answer ?? call.fault
    return [{ key: `${call.key}>`, at: call.at, from, to, text: short((call.what as { message?: unknown } | undefined)?.message ?? call.what) },
      ...(call.ended ? [{ key: `${call.key}<`, at: call.ended, from: to, to: from, text: short(answer) }] : [])]
  }).sort((a, b) => a.at.localeCompare(b.at)).slice(-MAX_ROWS)
  const names = [workflow, ...agents]
  return (
    <section className={css.panel}>
      <h2>Agent messages</h2>
      <div className={css.crew} style={{ '--lines': names.length } as CSSProperties}>
        {names.map((name) => <b key={name}>{heading(name)}</b>)}
        <ol>
          {said.map(({ key, from, to, text }) => (
            <li key={key} data-back={to < from || undefined} style={{ '--from': Math.min(from, to), '--span': Math.abs(to - from) } as CSSProperties}>
              <span className="hidden">{names[from]} to {names[to]}: </span><p title={text}>{text}</p><i aria-hidden />
            </li>
          ))}
        </ol>
      </div>
    </section>
  )
}

/** Returns the text of a message. For a JSON object, it returns the longest string value. */
const messageText = (value: unknown): string => {
  try {
    const data: unknown = typeof value === 'string' && value.startsWith('{') ? JSON.parse(value) : value
    if (typeof data === 'object' && data !== null) return Object.values(data).filter((part) => typeof part === 'string').sort((a, b) => b.length - a.length)[0] ?? JSON.stringify(data)
  } catch { /* The text is not valid JSON, so it is shown unchanged. */ }
  return String(value ?? '')
}
const short = (value: unknown) => { const text = messageText(value); return text.length > 110 ? `${text.slice(0, 110)} …` : text }

/** Shows the duration of each step and the model cost. */
export function Timeline({ blocks, history, run, state }: { blocks: Block[]; history: ReturnType<typeof useHistory>; run: Run; state: (block: Block) => State }) {
  const now = useNow()
  const start = Date.parse(run.startedAt)
  // The browser's clock can be behind the newest event.
  const newest = Date.parse(history.events.at(-1)?.time ?? run.startedAt)
  const end = run.endedAt ? Date.parse(run.endedAt) : Math.max(now, newest, start + 1)
  const whole = Math.max(end - start, 1)
  const asked = history.calls.length > 0 || history.people > 0
  const waiting = run.waitingFor.some(({ kind }) => kind === 'approval') ? end - (history.events.findLast(({ type }) => type === 'approval.requested') ? Date.parse(history.events.findLast(({ type }) => type === 'approval.requested')!.time) : end) : 0
  const people = history.people + Math.max(0, waiting)
  const { inputTokens = 0, outputTokens = 0, costMicros = 0 } = run.usage
  if (blocks.length === 0 && !asked && inputTokens + outputTokens === 0) return null
  return (
    <section className={css.panel}>
      <h2>{blocks.length > 0 ? 'Timeline' : 'Time and cost'}</h2>
      <ul className={css.times}>
        {blocks.flatMap((block) => {
          const step = history.steps.get(pointer(block))
          if (!step || state(block) === 'skipped') return []
          const to = step.to ?? end
          return <li key={block.name}><span>{heading(block.name)}</span><i data-state={state(block)} style={{ marginLeft: `min(${((step.from - start) / whole) * 100}%, 100% - 3px)`, width: `max(3px, ${((to - step.from) / whole) * 100}%)` }} /><span className="figures">{span(to - step.from)}</span></li>
        })}
      </ul>
      {asked && <p className="quiet">{people > 0 ? `Execution took ${span(Math.max(0, whole - people))}, and approvals took ${span(people)}.` : `Execution took ${span(whole)}.`}</p>}
      {inputTokens + outputTokens > 0 && <p className="quiet">Model calls used {(inputTokens + outputTokens).toLocaleString('en')} tokens and cost {dollars(costMicros / 1e6)}, not counting child runs.</p>}
    </section>
  )
}
