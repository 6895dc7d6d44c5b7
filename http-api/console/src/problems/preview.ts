import type { Schemas } from '../api/gateway'

export type Preview = Schemas['RepairPreview']

/** Adds up the plans of single runs. Writes come first among the calls that would be sent. */
export function summarizePreview({ runs, total }: Pick<Preview, 'runs' | 'total'>) {
  const skipped = runs.filter(({ action }) => action === 'skip')
  const retried = runs.filter(({ action }) => action !== 'skip')
  const sends = new Map<string, { key: string; target: string; writes: boolean; count: number }>()
  for (const { target, writes } of retried.flatMap((run) => run.sends)) {
    const key = `${writes} ${target}`
    sends.set(key, { key, target, writes, count: (sends.get(key)?.count ?? 0) + 1 })
  }
  return {
    skipped,
    continued: retried.filter(({ action }) => action === 'continue').length,
    reread: retried.filter(({ action }) => action === 'reread').length,
    /** This includes the runs that the preview had no time to check. */
    repairable: total - skipped.length,
    keptWrites: retried.reduce((sum, { keptWrites }) => sum + keptWrites, 0),
    sends: [...sends.values()].sort((a, b) => Number(b.writes) - Number(a.writes)),
  }
}
