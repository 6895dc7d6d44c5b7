import { useSuspenseQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { fetchAll } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { useViewer } from '../api/viewer'
import { ActionDialog } from '../forms/ActionDialog'
import { formatRequester } from '../pages/decision'
import { ButtonLink } from '../ui/Button'
import { ChoiceFilter, List } from '../ui/List'
import { ascending, byAmount, sortRows } from '../ui/listState'
import { Page } from '../ui/Shell'
import { StatusBadge, type State } from '../ui/StatusBadge'
import type { Column } from '../ui/Table'
import { moment, timestamp } from '../ui/time'
import { PAGE_SIZE, useListAddress } from '../ui/useListRows'
import { heading } from '../workflow/names'
import { describeSchedule } from './schedule'
import css from './Schedules.module.css'
import { SCHEDULE_STATES, stateOfSchedule, summarizeSchedules, type Schedule } from './scheduleState'

const POLL_INTERVAL_MS = 10_000

const BADGES = { active: 'waits', failing: 'failed', blocked: 'caution', paused: 'skipped' } as const

const RESULTS: Partial<Record<Schemas['RunStatus'], [State, string]>> = {
  completed: ['done', 'Completed'],
  faulted: ['failed', 'Failed'],
  cancelled: ['skipped', 'Cancelled'],
  waiting: ['waits', 'Waiting'],
  suspended: ['caution', 'Paused'],
}

const idOf = ({ workflow }: Schedule) => `${workflow.namespace}/${workflow.name}`

const COLUMNS: Column<Schedule>[] = [
  {
    name: 'Workflow',
    wraps: true,
    sorting: ascending('name', 'A to Z', 'Z to A'),
    show: (it) => <Name schedule={it} />,
  },
  { name: 'Schedule', show: describeSchedule },
  {
    name: 'State',
    show: (it) => <StatusBadge small state={BADGES[stateOfSchedule(it)]} word={SCHEDULE_STATES[stateOfSchedule(it)]} />,
  },
  { name: 'Next start', sorting: ascending('nextAt', 'Next start first', 'Next start last'), show: describeNext },
  {
    name: 'Last results',
    sorting: byAmount('lastAt', 'Latest run', 'Earliest run'),
    show: (it) => <Results schedule={it} />,
  },
  { name: 'Actions', acts: true, show: (it) => <Actions schedule={it} /> },
]

/** There is at most one schedule for each workflow, so the page loads them all, and filters and sorts them itself. */
export default function SchedulesPage() {
  const { data: all, error } = useSuspenseQuery({
    queryKey: ['/v1/schedules', 'whole'],
    queryFn: ({ signal }) => fetchAll<Schedule>('/v1/schedules', { recentRuns: true, limit: 500 }, signal),
    refetchInterval: POLL_INTERVAL_MS,
  })
  const address = useListAddress()
  const { q = '', state, orderBy = 'nextAt' } = address.values
  const [limit, setLimit] = useState(PAGE_SIZE)
  const found = all.filter(
    (it) =>
      `${idOf(it)} ${heading(it.workflow.name)} ${it.runsFor ?? ''}`.toLowerCase().includes(q.toLowerCase()) &&
      (!state || stateOfSchedule(it) === state),
  )
  const sorted = sortRows(found, orderBy, (it, field) => {
    const time = field === 'lastAt' ? it.lastAt : it.nextAt
    return field === 'name' ? it.workflow.name : time && Date.parse(time)
  })
  const more = found.length > limit ? () => setLimit(limit + PAGE_SIZE) : undefined
  return (
    <Page title={summarizeSchedules(all)} actions={<ButtonLink href="/workflows">All workflows</ButtonLink>}>
      <List
        label="Schedules"
        noun="schedule"
        address={address}
        usualOrder="nextAt"
        list={{ rows: sorted.slice(0, limit), total: { count: found.length, isExact: true }, more, error }}
        layout={{ columns: COLUMNS, of: idOf }}
        search={{ name: 'q', label: 'Search schedules', placeholder: 'Workflow or person' }}
        filters={{
          names: ['state'],
          fields: (
            <ChoiceFilter address={address} name="state" label="State" none="Any state" options={SCHEDULE_STATES} />
          ),
        }}
        empty={
          all.length > 0
            ? 'No schedule matches these filters.'
            : 'Add a schedule to a workflow to start it automatically.'
        }
      />
    </Page>
  )
}

function Name({
  schedule: {
    workflow: { namespace, name, version },
    runsFor,
  },
}: {
  schedule: Schedule
}) {
  return (
    <div>
      <Link to="/workflows/$namespace/$name" params={{ namespace, name }}>
        {heading(name)}
      </Link>
      <p className={`quiet ${css.note}`}>
        {namespace}, version {version}
        {runsFor && `, runs for ${formatRequester(runsFor)}`}
      </p>
    </div>
  )
}

function describeNext({ pause, pausedAt, nextAt, lastRun }: Schedule) {
  if (pausedAt) return 'When a lead adopts it, because its person has left'
  if (pause)
    return (
      <div>
        When it is resumed
        <p className="quiet">
          Paused by {formatRequester(pause.by)}, {moment(pause.at)}
        </p>
      </div>
    )
  if (nextAt) return moment(nextAt)
  return (
    lastRun && (
      <span>
        After{' '}
        <Link to="/runs/$id" params={{ id: lastRun }}>
          its last run
        </Link>{' '}
        ends
      </span>
    )
  )
}

function Results({ schedule: { recentRuns = [], lastAt } }: { schedule: Schedule }) {
  if (recentRuns.length === 0)
    return <span className="quiet">{lastAt ? `Last started ${moment(lastAt)}` : 'No runs yet'}</span>
  return (
    <div>
      <div className={css.results}>
        {recentRuns.toReversed().map(({ id, status, startedAt }) => {
          const [state, word] = RESULTS[status] ?? ['running', 'Running']
          const name = `${word}, started ${timestamp(startedAt)}`
          return (
            <Link key={id} to="/runs/$id" params={{ id }} aria-label={name} title={name}>
              <StatusBadge small state={state} word={false} />
            </Link>
          )
        })}
      </div>
      <p className="quiet">Last started {moment(recentRuns[0]!.startedAt)}</p>
    </div>
  )
}

function Actions({
  schedule: {
    workflow: { namespace, name },
    kind,
    pause,
    pausedAt,
  },
}: {
  schedule: Schedule
}) {
  const viewer = useViewer()
  const request = { params: { path: { namespace, name } } }
  if (!usePermissions()('workflow:write')) return null
  if (pausedAt) {
    return (
      (viewer.administrator || viewer.led.length > 0) && (
        <ActionDialog
          button="Adopt …"
          look="quiet"
          title={`Adopt the schedule of ${heading(name)}?`}
          act="Adopt and continue"
          send={() => unwrap(gateway.POST('/v1/schedules/{namespace}/{name}/adopt', request))}
        >
          <p>
            Its runs then count against your allowance, and you cannot approve them.{' '}
            {pause
              ? 'It stays paused until somebody resumes it.'
              : 'If a start time has passed, one run starts at once.'}
          </p>
        </ActionDialog>
      )
    )
  }
  return pause ? (
    <ActionDialog
      button="Resume …"
      look="quiet"
      title={`Resume the schedule of ${heading(name)}?`}
      act="Resume"
      send={() => unwrap(gateway.POST('/v1/schedules/{namespace}/{name}/resume', request))}
    >
      <p>
        The starts that it has missed are skipped{kind === 'after' && ', and it then waits its whole interval again'}.
        To make up for one, start the workflow yourself.
      </p>
    </ActionDialog>
  ) : (
    <ActionDialog
      button="Pause …"
      look="quiet"
      title={`Pause the schedule of ${heading(name)}?`}
      act="Pause"
      send={() => unwrap(gateway.POST('/v1/schedules/{namespace}/{name}/pause', request))}
    >
      <p>
        It starts no run until somebody resumes it, even if a new version is published. Runs that have started continue.
      </p>
    </ActionDialog>
  )
}
