import type { Schemas } from '../api/gateway'
import { countOf } from '../ui/quantities'

/** Returns a retention time in words. A time that is not in whole days stays as the API gives it. */
export const timeInWords = (time: string): string => time.replace(/^P(\d+)D$/, (_, days: string) => countOf(Number(days), 'day'))

/** Says how long calls are kept, and how many are still to be deleted. */
export function describeRetention({ modelCalls, configured, backlog }: Schemas['Retention']): string {
  const limits = Object.entries(configured).map(([status, time]) => `${status} calls after ${timeInWords(time)}`)
  const deletes = limits.length > 0 || (modelCalls !== undefined && modelCalls !== 'forever')
  return [
    modelCalls === undefined ? 'Choose how long model calls are kept.' : `Model calls are kept ${modelCalls === 'forever' ? modelCalls : `for ${timeInWords(modelCalls)}`}.`,
    limits.length > 0 && `In any case, the gateway’s settings delete ${limits.join(', ')}.`,
    !deletes && 'Nothing is deleted, so the database grows by about 2.5 GB for each million small calls.',
    deletes && (backlog.count === 0 ? 'No expired call awaits deletion.' : `The gateway has yet to delete ${backlog.more ? 'at least ' : ''}${countOf(backlog.count, 'expired call')}.`),
  ].filter(Boolean).join(' ')
}
