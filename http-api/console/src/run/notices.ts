import { joinWords } from '../workflow/names'
import type { HistoryEvent } from './history'

/** Returns whether a `job.noticed` event is about a call that was made again (`MAY_REPEAT`) instead of one that was not (`REPLAYED`). */
export const mayRepeat = (data: HistoryEvent['data']) => (data.facts as { notice?: string } | undefined)?.notice === 'MAY_REPEAT'

/** Returns one warning for each kind of notice in a job's history. */
export function describeNotices(events: HistoryEvent[]): string[] {
  const notices = events.filter(({ type }) => type === 'job.noticed')
  const tools = (repeated: boolean) => [...new Set(notices.filter(({ data }) => mayRepeat(data) === repeated).map(({ data }) => String(data.target)))]
  const [repeated, replayed] = [tools(true), tools(false)]
  return [
    repeated.length > 0 && `Work may have been done twice. Signalbox called ${joinWords(repeated)} although an equal call was made earlier in this job. If the agent was restarted, check the external system for a duplicate.`,
    replayed.length > 0 && `A call was not made again. Signalbox answered a request for ${joinWords(replayed)} with the result of an equal, earlier call. That is correct after a restart. If the agent wanted a second call, that call is missing.`,
  ].filter((warning) => warning !== false)
}
