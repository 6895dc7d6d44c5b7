import { inSequence, setValue, type SectionEdit } from './sections'
import type { Workflow } from './tree'

export const TRIGGERS = {
  request: 'Only on request',
  cron: 'At fixed times',
  every: 'At an interval',
  after: 'After the previous run ends',
  event: 'When an event arrives',
  webhook: 'When a webhook is called',
}
export type TriggerKind = keyof typeof TRIGGERS

/** Returns the filter for the events of a standard webhook. Their source is a URN, which the DSL accepts only in an expression. */
export const hookSource = (name: string) => `\${ . == ${JSON.stringify(`urn:signalbox:hook:${name}`)} }`

/** Returns the name of the webhook that a source filter selects, if it is such a filter. */
export const hookName = (source: unknown) => /^\$\{ \. == "urn:signalbox:hook:(.+)" \}$/.exec(String(source))?.[1]

/** The senders of webhooks, each with the event filter that a new trigger starts with. */
export const SENDERS = {
  standard: { label: 'Any service (Standard Webhooks)', filter: { source: hookSource('shop') } },
  github: { label: 'GitHub', filter: { type: 'com.github.pull_request.opened' } },
  slack: { label: 'Slack', filter: { type: 'com.slack.event.app_mention' } },
}
export type Sender = keyof typeof SENDERS

export interface EventFilter { type?: string; source?: string }
export interface Schedule { cron?: string; every?: unknown; after?: unknown; on?: { one?: { with?: EventFilter } } }

const INITIAL: Record<TriggerKind, Schedule | undefined> = {
  request: undefined,
  cron: { cron: '0 9 * * 1-5' },
  every: { every: 'PT1H' },
  after: { after: 'PT1H' },
  event: { on: { one: { with: { type: 'order.created' } } } },
  webhook: { on: { one: { with: SENDERS.standard.filter } } },
}

export const scheduleOf = ({ document }: Workflow): Schedule => (document.toJS() as { schedule?: Schedule } | null)?.schedule ?? {}

/** Returns the kind of a schedule, or null if it combines several triggers or events. */
export function triggerKind(schedule: Schedule): TriggerKind | null {
  const [key, ...others] = Object.keys(schedule)
  if (key === undefined) return 'request'
  if (others.length > 0) return null
  if (key === 'cron' || key === 'every' || key === 'after') return key
  const filter = schedule.on?.one?.with
  return filter ? (senderOf(filter) ? 'webhook' : 'event') : null
}

export function senderOf({ type, source }: EventFilter): Sender | null {
  if (hookName(source)) return 'standard'
  return String(type).startsWith('com.github.') ? 'github' : String(type).startsWith('com.slack.') ? 'slack' : null
}

export const setTrigger = (kind: TriggerKind): SectionEdit => inSequence(setValue(['schedule'], undefined), setValue(['schedule'], INITIAL[kind]))

export const setSchedule = (key: 'cron' | 'every' | 'after', value: string): SectionEdit =>
  inSequence(setValue(['schedule'], undefined), setValue(['schedule', key], value))

/** Changes attributes of the event filter and keeps its other conditions. An empty text removes an attribute. */
export function setFilter(filter: EventFilter): SectionEdit {
  // Removals come last, because removing the only attribute would remove the whole trigger.
  const entries = Object.entries(filter).toSorted(([, a], [, b]) => Number(!a) - Number(!b))
  return inSequence(...entries.map(([key, text]) => setValue(['schedule', 'on', 'one', 'with', key], text || undefined)))
}

export const CRON_DAYS = {
  '*': 'Every day', '1-5': 'Monday to Friday', 1: 'Monday', 2: 'Tuesday', 3: 'Wednesday', 4: 'Thursday', 5: 'Friday', 6: 'Saturday', 0: 'Sunday',
}

/** A cron expression that fires once on the given days. `time` has the form 09:30, and an empty `zone` is the default zone. */
export interface DailyTime { days: string; time: string; zone: string }

export function parseCron(expression: string): DailyTime | null {
  const [, zone = '', minute, hour, days] = /^(?:CRON_TZ=(\S+) )?(\d\d?) (\d\d?) \* \* (\S+)$/.exec(expression) ?? []
  return days && days in CRON_DAYS ? { days, zone, time: `${hour!.padStart(2, '0')}:${minute!.padStart(2, '0')}` } : null
}

export function formatCron({ days, time, zone }: DailyTime): string {
  const [hour, minute] = time.split(':').map(Number)
  return `${zone && `CRON_TZ=${zone} `}${minute} ${hour} * * ${days}`
}
