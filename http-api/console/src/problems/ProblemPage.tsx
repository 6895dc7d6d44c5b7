import { useMutation, useQueryClient, useSuspenseQuery } from '@tanstack/react-query'
import { useParams } from '@tanstack/react-router'
import type { ReactNode } from 'react'
import { Link } from 'react-aria-components'
import { read } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { asSeen, patchResource } from '../api/save'
import { ActionDialog } from '../forms/ActionDialog'
import { Button } from '../ui/Button'
import { Notice } from '../ui/Notice'
import { describeRule, plainWords } from '../ui/plainWords'
import { countOf } from '../ui/quantities'
import { RefreshError } from '../ui/RefreshError'
import { ResourceLink } from '../ui/ResourceLink'
import { Page } from '../ui/Shell'
import { StatusBadge } from '../ui/StatusBadge'
import { TextWithCode } from '../ui/TextWithCode'
import { moment } from '../ui/time'
import { heading } from '../workflow/names'
import { Customers } from './Customers'
import { badgeOf, describeTold, isDegradation, isTaintHold, STATES, type Problem, titleOf } from './describe'
import { Examples } from './Examples'
import { LostCache } from './LostCache'
import { ProblemChart } from './ProblemChart'
import css from './Problems.module.css'
import { REFRESH_MS } from './queries'
import { RepairButton } from './RepairForm'
import { RepairProgress } from './RepairProgress'
import { Suspect } from './Suspect'

const EXPLANATIONS = {
  watching: 'This problem is rare, so its team has not been told. It opens if it becomes frequent.',
  muted: 'This problem is muted. It is still counted, but it is not on the home page and its team is not told.',
  resolved: 'This problem is resolved. If it returns, it opens again and its team is told.',
}

export default function ProblemPage() {
  const { id } = useParams({ strict: false }) as { id: string }
  return <ProblemView key={id} id={id} />
}

function ProblemView({ id }: { id: string }) {
  const cache = useQueryClient()
  const may = usePermissions()
  const params = { path: { id } }
  const { data: problem, error } = useSuspenseQuery({
    ...read('/v1/problems/{id}', params),
    refetchInterval: REFRESH_MS,
  })
  const change = useMutation({
    mutationFn: (state: 'open' | 'muted' | 'resolved') =>
      patchResource('/v1/problems/{id}', { params, body: { state } }, asSeen(problem)),
    onSuccess: () =>
      cache.invalidateQueries({ predicate: ({ queryKey }) => String(queryKey[0]).startsWith('/v1/problems') }),
  })
  const isMuted = problem.state === 'muted'
  const isResolved = problem.state === 'resolved'
  const actions = may('run:retry') && (
    <>
      <Button look="quiet" isPending={change.isPending} onPress={() => change.mutate(isMuted ? 'open' : 'muted')}>
        {isMuted ? 'Unmute' : 'Mute'}
      </Button>
      {problem.unfinishedRuns ? (
        <ActionDialog
          button="Resolve …"
          look="plain"
          title={`Dismiss ${countOf(problem.unfinishedRuns, 'unfinished run')}?`}
          act="Dismiss and resolve"
          stop
          resource={problem}
          send={(_, seen) =>
            patchResource('/v1/problems/{id}', { params, body: { state: 'resolved', dismissAll: true } }, seen)
          }
        >
          <p>Their work stays undone, and later repairs leave them out. To finish them, repair the problem first.</p>
        </ActionDialog>
      ) : (
        <Button isPending={change.isPending} onPress={() => change.mutate(isResolved ? 'open' : 'resolved')}>
          {isResolved ? 'Reopen' : 'Resolve'}
        </Button>
      )}
      {/* A repair can still include the runs that were dismissed with their problem. */}
      {!isDegradation(problem) && (!!problem.unfinishedRuns || isResolved) && <RepairButton problem={problem} />}
    </>
  )
  return (
    <Page
      title={<span className={css.words}>{titleOf(problem)}</span>}
      lead={<TextWithCode text={plainWords(problem.summary)} />}
      actions={actions}
    >
      <RefreshError error={error} />
      {change.error && <Notice tone="failure">{change.error.message}</Notice>}
      {isResolved && problem.unfinishedRuns ? (
        <Notice>The failures have ended, but their runs are still unfinished. Repair or dismiss them.</Notice>
      ) : (
        problem.state !== 'open' && (
          <Notice tone={isResolved ? 'success' : 'warning'}>{EXPLANATIONS[problem.state]}</Notice>
        )
      )}
      {problem.told?.length === 0 && <NoChannel team={problem.team} />}
      <Facts problem={problem} />
      <RepairProgress problem={id} />
      <LostCache problem={problem} />
      <ProblemChart problem={problem} />
      {!isTaintHold(problem) && <Suspect problem={problem} />}
      <Examples problem={problem} />
      <Customers problem={problem} />
    </Page>
  )
}

function NoChannel({ team }: { team?: string }) {
  return (
    <Notice>
      Nobody was told when this problem opened.{' '}
      {team ? (
        <>
          A lead can choose a channel on <Link href={`/teams/${encodeURIComponent(team)}`}>the team’s page</Link>.
        </>
      ) : (
        'Work without a team is announced in the channel named “problems”, which an administrator can create.'
      )}
    </Notice>
  )
}

function Facts({ problem }: { problem: Problem }) {
  const { subjects = [problem.subject], target, team, rule, runs, unfinishedRuns, openings, told, error } = problem
  const fact = (name: string, value: ReactNode, key = name) => (
    <div key={key}>
      <dt>{name}</dt>
      <dd>{value}</dd>
    </div>
  )
  return (
    <dl className={css.facts}>
      {fact(
        'State',
        <span role="status">
          <StatusBadge small {...badgeOf(problem)} {...(problem.state === 'open' && { word: STATES.open })} />
        </span>,
      )}
      {fact('Since', moment(problem.since))}
      {fact('Last seen', moment(problem.lastAt))}
      {openings > 1 && fact('Returned', countOf(openings - 1, 'time'))}
      {runs > 0 &&
        fact(
          'Affected',
          <Link href={`/runs?hidden=true&problem=${encodeURIComponent(JSON.stringify(problem.id))}`}>
            {countOf(runs, 'run')}
          </Link>,
        )}
      {!!unfinishedRuns && fact('To repair', countOf(unfinishedRuns, 'run'))}
      {subjects
        .filter(({ kind }) => kind !== 'team')
        .map((it) => fact(heading(it.kind), <ResourceLink {...it} />, it.kind + it.name))}
      {target &&
        fact(heading(target.kind), target.kind === 'step' ? heading(target.name) : <ResourceLink {...target} />)}
      {rule && fact('Rule', describeRule(rule))}
      {team && fact('Team', team)}
      {told && fact('Told', describeTold(told))}
      {error && fact('Latest error', plainWords(error.text))}
    </dl>
  )
}
