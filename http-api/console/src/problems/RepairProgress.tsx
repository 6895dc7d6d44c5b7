import { useQuery, useQueryClient } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useEffect, useState } from 'react'
import { ApiError, gateway, read, unwrap } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { ActionDialog } from '../forms/ActionDialog'
import { Notice } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { RefreshError } from '../ui/RefreshError'
import { about } from '../ui/runs'
import { StatusBadge, type State } from '../ui/StatusBadge'
import { Card, Table } from '../ui/Table'
import { timestamp } from '../ui/time'
import css from './Problems.module.css'
import { REFRESH_MS } from './queries'

const ROWS = 5

const TITLES = {
  trying: 'The repair is trying one run',
  running: 'The repair is running',
  completed: 'The repair is complete',
  stopped: 'The repair has stopped',
}

const OUTCOMES = [
  { name: 'repaired', state: 'done', word: 'repaired' },
  { name: 'running', state: 'running', word: 'running' },
  { name: 'waiting', state: 'waits', word: 'retried and waiting' },
  { name: 'failed', state: 'failed', word: 'failed again' },
  { name: 'skipped', state: 'caution', word: 'left for a person' },
  { name: 'pending', state: 'ahead', word: 'not tried' },
] as const satisfies { name: string; state: State; word: string }[]

const isActive = (status?: string) => status === 'trying' || status === 'running'

/** Follows the latest repair of a problem. It shows nothing if there was none. */
export function RepairProgress({ problem }: { problem: string }) {
  const cache = useQueryClient()
  const may = usePermissions()
  const params = { path: { id: problem } }
  const { data: repair, error } = useQuery({
    ...read('/v1/problems/{id}/repair', params),
    refetchInterval: ({ state }) => (isActive(state.data?.status) ? 1_000 : REFRESH_MS),
  })
  const endedAt = repair?.endedAt
  // A repair can resolve its problem.
  useEffect(() => {
    if (endedAt) void cache.invalidateQueries({ queryKey: ['/v1/problems/{id}'] })
  }, [endedAt, cache])
  if (error instanceof ApiError && [403, 404].includes(error.problem.status)) return null
  if (!repair) return <RefreshError error={error} />

  const { status, counts, total, workflowVersion } = repair
  const notes = repair.runs
    .filter(({ state }) => state !== 'running')
    .map(({ run, state, detail }) => ({ run, detail: detail ?? OUTCOMES.find(({ name }) => name === state)?.word }))
  const stop = isActive(status) && may('run:retry') && (
    <ActionDialog
      button="Stop …"
      title="Stop this repair?"
      act="Stop repair"
      stop
      send={() => unwrap(gateway.DELETE('/v1/problems/{id}/repair', { params }))}
    >
      <p>The runs that it has retried continue. The others stay failed, and you can repair them later.</p>
    </ActionDialog>
  )
  return (
    <Card
      title={
        <span aria-live="polite">
          {status === 'completed' && counts.repaired < total ? 'The repair has left runs unfinished' : TITLES[status]}
        </span>
      }
      actions={stop}
      lead={`${repair.startedBy} started it for ${countOf(total, 'run')}${workflowVersion ? ` on version ${workflowVersion}` : ''} (${timestamp(repair.startedAt)}).`}
    >
      <RefreshError error={error} />
      {isActive(status) && (
        <progress
          className={css.progress}
          aria-label="Progress of the repair"
          max={total}
          value={total - counts.pending - counts.running}
        />
      )}
      <ul className={css.counts}>
        {OUTCOMES.filter(({ name }) => counts[name] > 0).map(({ name, state, word }) => (
          <li key={name}>
            <StatusBadge small state={state} word={`${counts[name].toLocaleString('en')} ${word}`} />
          </li>
        ))}
      </ul>
      {repair.detail && <Notice>{repair.detail}</Notice>}
      {notes.length > 0 && <RunNotes notes={notes} />}
    </Card>
  )
}

/** Lists the runs that a repair does not finish, each with the reason. */
function RunNotes({ notes }: { notes: { run: string; detail?: string }[] }) {
  const [shown, setShown] = useState(ROWS)
  return (
    <Table
      label="Runs that need attention"
      rows={notes.slice(0, shown)}
      of={({ run }) => run}
      empty=""
      more={notes.length > shown ? () => setShown(shown + 10 * ROWS) : undefined}
      columns={[
        {
          name: 'Run',
          show: ({ run: id }) => (
            <Link to="/runs/$id" params={{ id }}>
              {about({ id, labels: {} })}
            </Link>
          ),
        },
        { name: 'Reason', wraps: true, show: ({ detail }) => detail },
      ]}
    />
  )
}
