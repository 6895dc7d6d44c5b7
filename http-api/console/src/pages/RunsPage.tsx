import { useInfiniteQuery, useQuery } from '@tanstack/react-query'
import { Link, useNavigate, useSearch } from '@tanstack/react-router'
import { useWindowVirtualizer } from '@tanstack/react-virtual'
import { lazy, Suspense, useEffect, useLayoutEffect, useRef, useState } from 'react'
import { ToggleButton, ToggleButtonGroup } from 'react-aria-components'
import { gateway, read, unwrap, type Schemas } from '../api/gateway'
import { summary, type Summary } from '../api/reads'
import { useOpenProblems } from '../problems/queries'
import { ContentResults } from '../search/ContentResults'
import { useContentSearch } from '../search/useContentSearch'
import { useAffectedRuns } from './AffectedRuns'
import { caseSearchOf } from '../suites/sources'
import { StatusBadge, type State } from '../ui/StatusBadge'
import { RunLine } from '../ui/RunLine'
import { isJobId, REPLAY_LABEL } from '../ui/runs'
import { SearchBox } from '../ui/SearchBox'
import { Page } from '../ui/Shell'
import { NoRuns } from './NoRuns'
import { RunFilters, normalizeSearch, type Search } from './RunFilters'
import css from './RunsPage.module.css'
import { AWAITING_APPROVAL, selectStatus, showsTrials } from './statusFilter'

const SaveToSuite = lazy(() => import('../suites/SaveToSuite'))

type Status = Schemas['RunStatus']

const KINDS: { status: Status; waitingFor?: Search['waitingFor']; state: State; name: string; count?: 'running' | 'waiting' | 'suspended' | 'faulted' | 'unknownOutcomes' }[] = [
  { status: 'waiting', waitingFor: 'approval', state: 'asks', name: 'Awaiting approval' }, { status: 'waiting', waitingFor: 'outcome', state: 'unknown', name: 'Outcome unknown', count: 'unknownOutcomes' },
  { status: 'waiting', waitingFor: 'connection', state: 'waits', name: 'Awaiting connection' },
  { status: 'waiting', state: 'waits', name: 'Waiting', count: 'waiting' }, { status: 'running', state: 'running', name: 'Running', count: 'running' },
  { status: 'faulted', state: 'failed', name: 'Failed', count: 'faulted' }, { status: 'suspended', state: 'caution', name: 'Paused', count: 'suspended' },
  { status: 'completed', state: 'done', name: 'Completed' }, { status: 'cancelled', state: 'skipped', name: 'Cancelled' },
]

export default function RunsPage() {
  const search = normalizeSearch(useSearch({ strict: false }))
  const go = useNavigate()
  const replace = (next: Search) => void go({ to: '/runs', search: normalizeSearch(next) as never, replace: true })
  const wanted = (more: Search) => void go({ to: '/runs', search: ((before: Search) => normalizeSearch({ ...before, ...more })) as never, replace: true })
  const { q = '', label } = search
  const content = useContentSearch(q, search)
  const chosen = search.waitingFor ?? search.status
  const standalone = search.hidden === 'true'
  const trials = showsTrials(search)
  const counts = useCounts()
  // Chats are standalone calls, but a failed one is counted and listed with the failed runs.
  const failedChats = counts?.failedChats ?? 0
  const totals = counts && { ...counts, faulted: counts.faulted + failedChats }
  const choose = (id: unknown) => wanted({
    ...selectStatus(search, KINDS.find((kind) => (kind.waitingFor ?? kind.status) === id) ?? {}),
    ...(id === 'faulted' && failedChats > 0 && { hidden: 'true' }),
  })
  // The summary omits standalone calls, and the approvals that the user cannot decide.
  const held = useQuery({ ...read('/v1/runs', { query: { status: 'waiting', waitingFor: 'approval', hidden: true, limit: 100 } }), refetchInterval: 5_000 }).data?.items.length ?? 0
  const pages = useInfiniteQuery({
    queryKey: ['/v1/runs', 'pages', search],
    queryFn: ({ pageParam: cursor, signal }) => unwrap(gateway.GET('/v1/runs', { params: { query: { ...search, hidden: standalone, trials, limit: 100, cursor } }, signal })),
    initialPageParam: undefined as string | undefined, getNextPageParam: ({ nextCursor }) => nextCursor, placeholderData: (before) => before,
  })
  const lines = pages.data?.pages.flatMap(({ items }) => items) ?? []
  const list = useRef<HTMLUListElement>(null)
  const [top, setTop] = useState(0)
  useLayoutEffect(() => {
    // The results of a content search move the list down.
    const observer = new ResizeObserver(() => setTop(list.current?.offsetTop ?? 0))
    observer.observe(document.body)
    return () => observer.disconnect()
  }, [])
  // The virtualizer's functions are not passed outside this component.
  // oxlint-disable-next-line react/incompatible-library
  const rows = useWindowVirtualizer({ count: lines.length, estimateSize: () => (innerWidth > 760 ? 61 : 90), overscan: 6, scrollMargin: top, initialRect: { width: innerWidth, height: innerHeight } })
  const seen = rows.getVirtualItems().at(-1)?.index ?? 0
  const { hasNextPage, isFetchingNextPage, fetchNextPage } = pages
  useEffect(() => { if (seen >= lines.length - 20 && hasNextPage && !isFetchingNextPage) void fetchNextPage() }, [seen, lines.length, hasNextPage, isFetchingNextPage, fetchNextPage])

  const cases = caseSearchOf({ ...search })
  const hasCases = cases && lines.some(({ id, labels }) => (cases.crew || isJobId(id)) && !labels[REPLAY_LABEL])
  const way = counts && counts.running + Math.max(counts.waiting, held) + counts.suspended
  return (
    <Page title={way === undefined ? 'Runs' : way === 0 ? 'No active runs' : way === 1 ? '1 active run' : `${way.toLocaleString('en')} active runs`} lead={counts && <Problems counts={counts} held={held} />}
      actions={hasCases && <Suspense><SaveToSuite what={cases.crew ? 'these runs' : 'the jobs in this list'} sources={{ search: cases }} /></Suspense>}>
      <div className={css.filter}>
        <ToggleButtonGroup aria-label="Filter by status" selectedKeys={chosen ? [chosen] : []} onSelectionChange={(keys) => choose([...keys][0])}>
          {KINDS.map(({ status, waitingFor, state, name, count }) => <ToggleButton key={name} id={waitingFor ?? status}><StatusBadge state={state} word={name} small /><span>{count && totals?.[count].toLocaleString('en')}</span></ToggleButton>)}
        </ToggleButtonGroup>
        <ToggleButton className={css.only!} isSelected={standalone} onChange={(on) => wanted({ hidden: on ? 'true' : undefined })}>{standalone ? 'Standalone calls are shown' : 'Standalone calls are hidden'}</ToggleButton>
        <ToggleButton className={css.only!} isSelected={trials} onChange={(on) => wanted({ trials: on === showsTrials({ ...search, trials: undefined }) ? undefined : String(on) })}>{trials ? 'Trials are shown' : 'Trials are hidden'}</ToggleButton>
        {search.problem && <button type="button" className={css.only} onClick={() => wanted({ problem: undefined })}>Runs of one problem <span aria-hidden>×</span><span className="hidden">, remove filter</span></button>}
        {label && <button type="button" className={css.only} onClick={() => wanted({ label: undefined })}>Label: {label} <span aria-hidden>×</span><span className="hidden">, remove filter</span></button>}
      </div>
      <RunFilters search={search} narrow={wanted} replace={replace}><SearchBox label="Search runs" placeholder="Phrase, name or ID" submit={content.start} words={q} find={(words) => wanted({ q: words })} /></RunFilters>
      <ContentResults search={content} />
      <section className={css.board} data-theme="dark" aria-label="Runs" aria-busy={pages.isFetching}>
        {pages.isError && <p role="alert">{pages.error.message}</p>}
        {pages.isSuccess && lines.length === 0 && <NoRuns search={search} showStandalone={() => wanted({ hidden: 'true' })} />}
        <ul ref={list} style={{ height: rows.getTotalSize() }}>
          {rows.getVirtualItems().map(({ index, start, key }) => (
            <li key={key} ref={rows.measureElement} data-index={index} aria-setsize={hasNextPage ? -1 : lines.length} aria-posinset={index + 1}
              style={{ transform: `translateY(${start - top}px)` }}><RunLine line={lines[index]!} /></li>
          ))}
        </ul>
      </section>
    </Page>
  )
}

/** Returns the counts of runs. The summary omits standalone calls, so the first page of all paused runs is counted too. */
function useCounts(): Summary | undefined {
  const counts = useQuery({ ...summary, refetchInterval: 5_000 }).data
  const paused = useQuery({ ...read('/v1/runs', { query: { status: 'suspended', hidden: true, limit: 100 } }), refetchInterval: 5_000 }).data?.items.length ?? 0
  return counts && { ...counts, suspended: Math.max(counts.suspended, paused) }
}

function Problems({ counts, held }: { counts: Summary; held: number }) {
  const problems = describeProblems(counts, useAffectedRuns() !== undefined)
  const open = useOpenProblems()
  const isHeld = held > 0 && counts.approvals === 0
  if (!problems && !isHeld && open.items.length === 0) return open.isLoading || open.error ? null : 'No runs need your attention.'
  return (
    <>
      {open.items.length > 0 && <><Link to="/problems">{open.items.length === 1 ? '1 problem is' : `${open.items.length} problems are`} open</Link>. </>}
      {problems} {isHeld && <><Link to="/runs" search={AWAITING_APPROVAL as never}>Runs or standalone calls are awaiting approval</Link>.</>}
    </>
  )
}

function describeProblems({ faulted, failedChats = 0, unknownOutcomes, approvals }: Summary, affected: boolean): string {
  const said = [
    affected && 'A database failover has affected runs, which are listed on the home page',
    faulted > 0 && `${faulted === 1 ? '1 run has' : `${faulted.toLocaleString('en')} runs have`} failed since yesterday`,
    failedChats > 0 && `${failedChats === 1 ? '1 chat has' : `${failedChats.toLocaleString('en')} chats have`} failed since yesterday`,
    unknownOutcomes > 0 && `${unknownOutcomes === 1 ? '1 call has' : `${unknownOutcomes.toLocaleString('en')} calls have`} an unknown outcome`,
    approvals > 0 && `${approvals === 1 ? '1 approval is' : `${approvals} approvals are`} waiting for you`,
  ].filter(Boolean).join('. ')
  return said && `${said.charAt(0).toUpperCase()}${said.slice(1)}.`
}
