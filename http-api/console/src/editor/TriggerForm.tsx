import { PREFIX } from '../api/prefix'
import { Warning } from '../ui/icons'
import { iso, time } from '../workflow/duration'
import { inputsOf } from '../workflow/inputs'
import type { SectionEdit } from '../workflow/sections'
import type { Workflow } from '../workflow/tree'
import {
  CRON_DAYS, formatCron, hookName, hookSource, parseCron, scheduleOf, senderOf, SENDERS, setFilter, setSchedule, setTrigger, triggerKind, TRIGGERS,
  type DailyTime, type EventFilter, type Sender, type TriggerKind,
} from '../workflow/trigger'
import { Choice, Time } from './Choice'
import page from './EditorPage.module.css'
import { Field } from './Field'
import css from './Form.module.css'

interface Props { workflow: Workflow; edit: (label: string, changes: SectionEdit) => boolean }
type Change = (changes: SectionEdit) => void

/** Edits what starts the workflow: a schedule, an event or a webhook. */
export function TriggerForm({ workflow, edit }: Props) {
  const schedule = scheduleOf(workflow)
  const kind = triggerKind(schedule)
  const change: Change = (changes) => void edit('Changed the trigger', changes)
  const filter = schedule.on?.one?.with ?? {}
  const conflict = describeConflict(workflow, kind)
  return (
    <form className={css.form} onSubmit={(event) => event.preventDefault()}>
      <header>
        <h2>Trigger</h2>
        <p className="quiet">A trigger takes effect when you publish. You can always start the workflow on request too.</p>
      </header>
      <Choice label="Start the workflow" value={kind ?? ''} choices={{ ...(!kind && { '': 'As in the YAML' }), ...TRIGGERS }}
        hint={kind ? undefined : 'This trigger combines several conditions. Edit it in the YAML tab, or choose another to replace it.'}
        save={(next) => change(setTrigger(next as TriggerKind))} />
      {kind === 'cron' && <CronFields expression={String(schedule.cron)} save={(next) => change(setSchedule('cron', next))} />}
      {(kind === 'every' || kind === 'after') && (time(schedule[kind])
        ? <Time label={kind === 'every' ? 'Interval' : 'Pause'} value={time(schedule[kind])} save={(next) => next && change(setSchedule(kind, iso(next)))} />
        : <p className="quiet">The duration has several units. Edit it in the YAML tab.</p>)}
      {kind === 'event' && <EventFields filter={filter} change={change} />}
      {kind === 'webhook' && <WebhookFields filter={filter} change={change} />}
      {conflict && <p className={page.stale}><Warning size={16} />{conflict}</p>}
    </form>
  )
}

/** Explains why the runs of a trigger would fail the workflow's input schema. */
function describeConflict(workflow: Workflow, kind: TriggerKind | null): string | null {
  const inputs = inputsOf(workflow) ?? []
  if (kind === 'event' || kind === 'webhook') {
    const expectsObject = workflow.document.getIn(['input', 'schema', 'document', 'type']) === 'object'
    return expectsObject ? 'A triggered run receives a list of events, which does not match the inputs. Remove the inputs.' : null
  }
  const isTimed = kind === 'cron' || kind === 'every' || kind === 'after'
  return isTimed && inputs.some(({ required }) => required) ? 'A scheduled run has no input. Make the inputs optional.' : null
}

function CronFields({ expression, save }: { expression: string; save: (expression: string) => void }) {
  const daily = parseCron(expression)
  const set = (part: Partial<DailyTime>) => save(formatCron({ ...daily!, ...part }))
  const zones = [...new Set([daily?.zone ?? '', ...Intl.supportedValuesOf('timeZone')])].filter(Boolean)
  return (
    <>
      {daily && <>
        <div className={css.pair}>
          <Choice label="Days" value={daily.days} choices={CRON_DAYS} save={(days) => set({ days })} />
          <label className={css.field}>
            <span>Time</span>
            <input type="time" value={daily.time} onChange={({ target }) => target.value && set({ time: target.value })} />
          </label>
        </div>
        <Choice label="Time zone" value={daily.zone} save={(zone) => set({ zone })}
          choices={{ '': 'Default (UTC)', ...Object.fromEntries(zones.map((zone) => [zone, zone])) }} />
      </>}
      <Field label="Cron expression" value={expression} code hint="Minute, hour, day of the month, month and day of the week."
        save={(next) => next.trim() && save(next.trim())} />
    </>
  )
}

const EVENT_INPUT = 'The first step receives a list with the event, whose payload is .[0].data.'

function EventFields({ filter, change }: { filter: EventFilter; change: Change }) {
  return (
    <>
      <Field label="Event type" value={filter.type ?? ''} code hint={EVENT_INPUT} save={(type) => change(setFilter({ type: type.trim() }))} />
      <Field label="Source" value={filter.source ?? ''} code hint="Leave empty to accept every source."
        save={(source) => change(setFilter({ source: source.trim() }))} />
    </>
  )
}

function WebhookFields({ filter, change }: { filter: EventFilter; change: Change }) {
  const sender = senderOf(filter)!
  const name = hookName(filter.source) ?? sender
  return (
    <>
      <Choice label="Sender" value={sender} choices={Object.fromEntries(Object.entries(SENDERS).map(([key, { label }]) => [key, label]))}
        save={(next) => change(setFilter({ type: '', source: '', ...SENDERS[next as Sender].filter }))} />
      {sender === 'standard' && (
        <Field label="Webhook name" value={name} code save={(next) => next.trim() && change(setFilter({ source: hookSource(next.trim()) }))} />
      )}
      <Field label="Event type" value={filter.type ?? ''} code hint={`${sender === 'standard' ? 'Leave empty to accept every type. ' : ''}${EVENT_INPUT}`}
        save={(type) => change(setFilter({ type: type.trim() }))} />
      <div className={css.note}>
        <p>The sender posts to an address such as <code>{location.origin}{PREFIX}/v1/hooks/{name}</code>.</p>
        <p>An administrator adds the webhook under Settings, or a lead on the team’s page. Those pages show its exact address.</p>
      </div>
    </>
  )
}
