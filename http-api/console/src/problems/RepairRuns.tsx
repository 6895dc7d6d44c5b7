import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { asSeen, patchResource } from '../api/save'
import { CheckInput } from '../forms/inputs'
import { Button } from '../ui/Button'
import { Notice } from '../ui/Notice'
import { about } from '../ui/runs'
import { timestamp } from '../ui/time'
import { isSelectable, type PlannedRun } from './preview'
import css from './Problems.module.css'

const ROWS = 20

interface RepairRunsProps {
  problem: { id: string }
  planned: PlannedRun[]
  chosen: ReadonlySet<string>
  onToggle: (run: string) => void
}

/** Lists the runs of a repair, each with what it would send. A person chooses among them, or dismisses one. */
export function RepairRuns({ problem, planned, chosen, onToggle }: RepairRunsProps) {
  const cache = useQueryClient()
  const [shown, setShown] = useState(ROWS)
  const [dismissed, setDismissed] = useState<string[]>([])
  const dismiss = useMutation({
    mutationFn: (run: string) =>
      patchResource(
        '/v1/problems/{id}',
        { params: { path: { id: problem.id } }, body: { dismiss: [run] } },
        asSeen(problem),
      ),
    // The preview is not loaded again, because that could change the choice of the other runs.
    onSuccess: (_, run) => {
      setDismissed([...dismissed, run])
      return cache.invalidateQueries({ queryKey: ['/v1/problems/{id}'] })
    },
  })
  return (
    <>
      {dismiss.error && <Notice tone="failure">{dismiss.error.message}</Notice>}
      <ul aria-label="Runs of the repair">
        {planned.slice(0, shown).map((it) => {
          const name = [it.startedAt && timestamp(it.startedAt), it.endUser, about({ id: it.run, labels: {} })]
            .filter(Boolean)
            .join(' · ')
          return (
            <li key={it.run} className={css.planned}>
              <div>
                {isSelectable(it) && !dismissed.includes(it.run) ? (
                  <CheckInput checked={chosen.has(it.run)} onChange={() => onToggle(it.run)}>
                    {name}
                  </CheckInput>
                ) : (
                  <p>{name}</p>
                )}
                {it.input !== undefined && (
                  <p>
                    Input: <code>{JSON.stringify(it.input)}</code>
                  </p>
                )}
                {it.writes?.map((write, index) => (
                  <p key={index}>
                    {write.target}:{' '}
                    {write.arguments === undefined ? (
                      'The run’s history has the arguments.'
                    ) : (
                      <code>{JSON.stringify(write.arguments)}</code>
                    )}
                  </p>
                ))}
                {it.reason && (
                  <p className="quiet">
                    {it.reason} {it.sameAs && `That run is ${about({ id: it.sameAs, labels: {} })}.`}
                  </p>
                )}
              </div>
              {!chosen.has(it.run) && it.leftOut !== 'dismissed' && (
                <Button look="quiet" isPending={dismiss.isPending} onPress={() => dismiss.mutate(it.run)}>
                  {dismissed.includes(it.run) ? 'Dismissed' : 'Dismiss'}
                  <span className="hidden"> {name}</span>
                </Button>
              )}
            </li>
          )
        })}
      </ul>
      {planned.length > shown && <Button onPress={() => setShown(shown + 5 * ROWS)}>Show more</Button>}
    </>
  )
}
