import type { Schemas } from '../api/gateway'
import { countOf } from '../ui/quantities'
import { heading } from '../workflow/names'

export type Schedule = Schemas['Schedule']

export const SCHEDULE_STATES = { active: 'Active', failing: 'Failing', blocked: 'Blocked', paused: 'Paused' }

/** A schedule is blocked if its next start needs the end of a run that is paused, or waits for more than a timer. */
export function stateOfSchedule({
  pause,
  pausedAt,
  nextAt,
  lastRun,
  recentRuns = [],
}: Schedule): keyof typeof SCHEDULE_STATES {
  if (pause || pausedAt) return 'paused'
  const last = recentRuns.find(({ id }) => id === lastRun)
  const isStuck = last?.status === 'suspended' || last?.waitingFor.some((wait) => !wait.startsWith('timer '))
  if (!nextAt && isStuck) return 'blocked'
  const ended = recentRuns.find(({ status }) => status === 'faulted' || status === 'completed')
  return ended?.status === 'faulted' ? 'failing' : 'active'
}

/** Only a schedule that has a start time, and no trouble, is announced as the next. */
export function summarizeSchedules(all: Schedule[]): string {
  const states = all.map(stateOfSchedule)
  const troubled = states.filter((state) => state === 'failing' || state === 'blocked').length
  if (troubled > 0) return `${countOf(troubled, 'schedule')} ${troubled === 1 ? 'needs' : 'need'} attention`
  const [next] = all.filter(({ nextAt }) => nextAt).toSorted((a, b) => Date.parse(a.nextAt!) - Date.parse(b.nextAt!))
  if (next) return `${heading(next.workflow.name)} starts next`
  if (all.length === 0) return 'No scheduled workflows'
  return states.includes('active') ? 'No start is planned yet' : 'All schedules are paused'
}
