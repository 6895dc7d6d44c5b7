import type { Schemas } from '../api/gateway'

export type Preview = Schemas['RepairPreview']

export type PlannedRun = Preview['runs'][number]

/** Whether a person can decide to repair the run. Any other skipped run needs work of its own. */
export const isSelectable = ({ action, leftOut }: PlannedRun): boolean => action !== 'skip' || !!leftOut

/**
 * Applies a person's changes to the default choice. Every run that is shown as left out is excluded by name,
 * so that it stays out even if the reason has gone when the repair starts.
 */
export function applyChoice(planned: PlannedRun[], changed: ReadonlySet<string>) {
  const isChosen = (run: PlannedRun) => isSelectable(run) && (run.action === 'skip') === changed.has(run.run)
  const ids = (test: (run: PlannedRun) => boolean) => planned.filter(test).map(({ run }) => run)
  return {
    runs: planned.map((run): PlannedRun => ({
      ...run,
      action: !isChosen(run) ? 'skip' : run.from ? 'reread' : 'continue',
    })),
    include: ids((run) => isChosen(run) && !!run.leftOut),
    exclude: ids((run) => isSelectable(run) && !isChosen(run)),
  }
}

/** Adds up the plans of single runs. Writes come first among the calls that would be sent. */
export function summarizePreview({ runs, total }: Pick<Preview, 'runs' | 'total'>) {
  const retried = runs.filter(({ action }) => action !== 'skip')
  const sends = new Map<string, { key: string; target: string; writes: boolean; count: number }>()
  for (const { target, writes } of retried.flatMap((run) => run.sends)) {
    const key = `${writes} ${target}`
    sends.set(key, { key, target, writes, count: (sends.get(key)?.count ?? 0) + 1 })
  }
  return {
    continued: retried.filter(({ action }) => action === 'continue').length,
    reread: retried.filter(({ action }) => action === 'reread').length,
    /** This includes the runs that the preview had no time to check. */
    repairable: total - runs.length + retried.length,
    keptWrites: retried.reduce((sum, { keptWrites }) => sum + keptWrites, 0),
    sends: [...sends.values()].sort((a, b) => Number(b.writes) - Number(a.writes)),
  }
}
