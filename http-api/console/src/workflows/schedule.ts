import { duration } from '../workflow/names'

const DAYS = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday', 'Sunday']

/** Describes a schedule in words. A complex cron expression is shown unchanged. */
export function describeSchedule({ kind, expression }: { kind: string; expression: string }): string {
  if (kind === 'every') return `Every ${duration(expression).replace(/^1 /, '')}`
  if (kind === 'after') return `${duration(expression)} after the previous run ends`.replace(/^./, (letter) => letter.toUpperCase())
  const [, zone, fields = expression] = /^(?:CRON_TZ=(\S+) )?(.*)$/.exec(expression) ?? []
  const [minute = '', hour = '', day, month, weekday = ''] = fields.split(/\s+/)
  const where = zone ? ` (${zone})` : ' UTC'
  if (!/^\d+$/.test(minute) || day !== '*' || month !== '*') return `Cron: ${expression}`
  if (hour === '*' && weekday === '*') return minute === '0' ? 'Every hour' : `Every hour, ${minute} minutes past`
  if (!/^\d+$/.test(hour)) return `Cron: ${expression}`
  const at = `at ${hour}:${minute.padStart(2, '0')}${where}`
  if (weekday === '*') return `Every day ${at}`
  if (weekday === '1-5') return `On weekdays ${at}`
  return /^[0-7]$/.test(weekday) ? `Every ${DAYS[Number(weekday)]} ${at}` : `Cron: ${expression}`
}
