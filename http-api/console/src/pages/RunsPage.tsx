import { useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { lazy, Suspense } from 'react'
import { read } from '../api/gateway'
import { formatTotal, myApprovals, summary, type Summary } from '../api/reads'
import { cost } from '../conversation/usage'
import { CheckInput, SelectInput } from '../forms/inputs'
import { useOpenProblems } from '../problems/queries'
import { ContentResults } from '../search/ContentResults'
import { useContentSearch } from '../search/useContentSearch'
import { caseSearchOf } from '../suites/sources'
import { List, PeriodFilter } from '../ui/List'
import { byAmount } from '../ui/listState'
import { countOf } from '../ui/quantities'
import { RunDuration, RunName, RunProgress, RunStart } from '../ui/RunLine'
import { isJobId, REPLAY_LABEL, type Line } from '../ui/runs'
import { Page } from '../ui/Shell'
import type { Column } from '../ui/Table'
import { useListAddress, useListRows, type ListAddress } from '../ui/useListRows'
import { heading } from '../workflow/names'
import { workflows } from '../workflows/list'
import { useAffectedRuns } from './AffectedRuns'
import { NoRuns } from './NoRuns'
import { SavedSearches } from './SavedSearches'
import { AWAITING_APPROVAL, selectStatus, showsTrials } from './statusFilter'

const SaveToSuite = lazy(() => import('../suites/SaveToSuite'))

const POLL_INTERVAL_MS = 5_000

const WAITS: Record<string, string> = {
  approval: 'Awaiting approval',
  outcome: 'Outcome unknown',
  connection: 'Awaiting connection',
}
const STATUSES: Record<string, string> = {
  ...WAITS,
  waiting: 'Waiting',
  running: 'Running',
  faulted: 'Failed',
  suspended: 'Paused',
  completed: 'Completed',
  cancelled: 'Cancelled',
}

const COLUMNS: Column<Line>[] = [
  { name: 'Run', show: (line) => <RunName line={line} /> },
  { name: 'Status', spans: true, show: (line) => <RunProgress line={line} /> },
  { name: 'Started', sorting: byAmount('startedAt', 'Newest', 'Oldest'), show: (line) => <RunStart line={line} /> },
  {
    name: 'Duration',
    figures: true,
    sorting: byAmount('duration', 'Longest', 'Shortest'),
    show: (line) => <RunDuration line={line} />,
  },
  {
    name: 'Cost',
    figures: true,
    sorting: byAmount('costMicros', 'Costliest', 'Cheapest'),
    show: ({ costMicros }) => !!costMicros && cost(costMicros),
  },
]

function describeFilter(name: string, value: string): string | undefined {
  if (name === 'status' || name === 'waitingFor') return STATUSES[value]
  if (name === 'hidden') return `${value === 'true' ? 'With' : 'Without'} standalone calls`
  if (name === 'trials') return `${value === 'true' ? 'With' : 'Without'} trials`
  return name === 'problem' ? 'Runs of one problem' : undefined
}

export default function RunsPage() {
  const address = useListAddress()
  const { values, change } = address
  const content = useContentSearch(values.q ?? '', values)
  const trials = showsTrials(values)
  const list = useListRows('/v1/runs', { ...values, trials }, 6 * POLL_INTERVAL_MS)
  const counts = useQuery({ ...summary, refetchInterval: POLL_INTERVAL_MS }).data
  // The summary omits standalone calls, and the approvals that the user cannot decide.
  const held = useCount({ status: 'waiting', waitingFor: 'approval' })
  const paused = useCount({ status: 'suspended' })
  const active = counts && counts.running + Math.max(counts.waiting, held) + Math.max(counts.suspended, paused)
  const listed =
    useCount({ status: 'waiting', waitingFor: 'approval', hidden: false }, held) +
    useCount({ status: 'suspended', hidden: false }, paused)
  const standalone = values.hidden === 'true' ? 0 : held + paused - listed
  const cases = caseSearchOf(values)
  const hasCases = cases && list.rows.some(({ id, labels }) => (cases.crew || isJobId(id)) && !labels[REPLAY_LABEL])
  const chooseStatus = (id: string) =>
    change({
      ...selectStatus(values, id in WAITS ? { waitingFor: id } : { status: id }),
      // Chats are standalone calls, but a failed one is listed with the failed runs.
      ...(id === 'faulted' && !!counts?.failedChats && { hidden: 'true' }),
    })
  return (
    <Page
      title={active === undefined ? 'Runs' : active === 0 ? 'No active runs' : countOf(active, 'active run')}
      lead={counts && <Attention counts={counts} held={held} />}
      actions={
        hasCases && (
          <Suspense>
            <SaveToSuite what={cases.crew ? 'these runs' : 'the jobs in this list'} sources={{ search: cases }} />
          </Suspense>
        )
      }
    >
      <List
        label="Runs"
        noun="run"
        address={address}
        list={list}
        usualOrder="-startedAt"
        layout={{ columns: COLUMNS, of: ({ id }) => id, dark: true }}
        search={{
          name: 'q',
          label: 'Search runs',
          placeholder: 'Phrase, name or ID',
          matches: 'with this name, label or ID',
          submit: content.start,
        }}
        filters={{
          names: ['status', 'waitingFor', ...(values.workflow && values.namespace ? ['workflow', 'namespace'] : [])],
          fields: (
            <>
              <SelectInput
                label="Status"
                none="Any status"
                options={STATUSES}
                value={values.waitingFor ?? values.status}
                onChange={chooseStatus}
              />
              <WorkflowFilter address={address} />
            </>
          ),
        }}
        moreFilters={
          <>
            <PeriodFilter address={address} />
            <CheckInput
              checked={values.hidden === 'true'}
              onChange={(on) => change({ hidden: on ? 'true' : undefined })}
            >
              Show standalone calls
            </CheckInput>
            <CheckInput
              checked={trials}
              onChange={(on) =>
                change({ trials: on === showsTrials({ ...values, trials: undefined }) ? undefined : String(on) })
              }
            >
              Show trials
            </CheckInput>
            <SavedSearches address={address} />
          </>
        }
        describe={describeFilter}
        empty={<NoRuns search={values} showStandalone={() => change({ hidden: 'true' })} />}
      >
        <ContentResults search={content} />
        {standalone > 0 && !values.q && (
          <p>
            The list hides {countOf(standalone, 'active run')} of chats and standalone calls.{' '}
            <Link to="/runs" search={{ ...values, hidden: true } as never}>
              Include them
            </Link>
          </p>
        )}
      </List>
    </Page>
  )
}

function WorkflowFilter({ address: { values, change } }: { address: ListAddress }) {
  const chosen = values.workflow && values.namespace ? [{ namespace: values.namespace, name: values.workflow }] : []
  const all = [...(useQuery(workflows).data ?? []), ...chosen]
  const options = Object.fromEntries(
    all.map(({ namespace, name }) => [`${namespace}/${name}`, `${heading(name)} (${namespace})`]),
  )
  const choose = (id: string) => {
    const [namespace, workflow] = id.split('/')
    change({ namespace, workflow })
  }
  return (
    <SelectInput
      label="Workflow"
      none="Any workflow"
      options={options}
      value={chosen[0] && `${values.namespace}/${values.workflow}`}
      onChange={choose}
    />
  )
}

function useCount(
  filter: { status: 'waiting' | 'suspended'; waitingFor?: 'approval'; hidden?: false },
  untilKnown = 0,
): number {
  const query = read('/v1/runs', { query: { hidden: true, ...filter, count: true, limit: 1 } })
  return useQuery({ ...query, refetchInterval: POLL_INTERVAL_MS }).data?.total ?? untilKnown
}

const have = (count: number, noun: string) => `${countOf(count, noun)} ${count === 1 ? 'has' : 'have'}`

function Attention({ counts: { faulted, failedChats = 0, unknownOutcomes }, held }: { counts: Summary; held: number }) {
  // The navigation's badge shows the same query.
  const approvals = useQuery(myApprovals).data
  const open = useOpenProblems()
  const sentences = [
    useAffectedRuns() && 'A database failover has affected runs, which are listed on the home page.',
    faulted > 0 && `${have(faulted, 'run')} failed since yesterday.`,
    failedChats > 0 && `${have(failedChats, 'chat')} failed since yesterday.`,
    unknownOutcomes > 0 && `${have(unknownOutcomes, 'call')} an unknown outcome.`,
    !!approvals?.items.length &&
      `${formatTotal(approvals)} ${approvals.total === 1 ? 'approval is' : 'approvals are'} waiting for you.`,
  ]
    .filter(Boolean)
    .join(' ')
  const isHeld = held > 0 && !approvals?.items.length
  if (!sentences && !isHeld && open.unrepaired === 0)
    return open.isLoading || open.error ? null : 'No runs need your attention.'
  return (
    <>
      {open.unrepaired > 0 && (
        <>
          <Link to="/problems" search={{ state: 'open' } as never}>
            {countOf(open.unrepaired, 'problem')} {open.unrepaired === 1 ? 'is' : 'are'} open
          </Link>
          .{' '}
        </>
      )}
      {sentences}{' '}
      {isHeld && (
        <>
          <Link to="/runs" search={AWAITING_APPROVAL as never}>
            Runs or standalone calls are awaiting approval
          </Link>
          .
        </>
      )}
    </>
  )
}
