import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import type { Schemas } from '../api/gateway'
import { fetchAll } from '../api/lists'
import { cost } from '../conversation/usage'
import { CHECK_TYPES, type Check } from '../suites/checks'
import { withVisibleCodes } from '../ui/invisible'
import { RefreshError } from '../ui/RefreshError'
import { StatusBadge, type State } from '../ui/StatusBadge'
import { Card, Table } from '../ui/Table'
import { span } from '../ui/time'
import { useLongList } from '../ui/useLongList'
import css from './Evaluations.module.css'
import type { Evaluation } from './report'

type Trial = Schemas['Trial']

const SHOWN_TRIALS = 25

/** The statuses in the order of the list, which begins with the trials that need attention. */
const STATUSES: Record<Trial['status'], { state: State; word: string }> = {
  failed: { state: 'failed', word: 'Failed' }, error: { state: 'caution', word: 'Error' }, undecided: { state: 'asks', word: 'Undecided' },
  running: { state: 'running', word: 'Running' }, skipped: { state: 'skipped', word: 'Skipped' }, passed: { state: 'done', word: 'Passed' }, pending: { state: 'ahead', word: 'Not started' },
}
const ORDER = Object.keys(STATUSES)
const INTERRUPTED = { state: 'waits', word: 'Interrupted' } as const

export function Trials({ evaluation: { id, status, repeats, trials: { total } } }: { evaluation: Evaluation }) {
  const { data, error } = useQuery({
    queryKey: ['/v1/evaluations/{id}/trials', id, status], placeholderData: keepPreviousData,
    queryFn: ({ signal }) => fetchAll<Trial>(`/v1/evaluations/${encodeURIComponent(id)}/trials`, { limit: 500 }, signal),
    refetchInterval: status === 'running' && Math.max(2_000, 5 * total),
  })
  const all = (data ?? []).toSorted((a, b) => ORDER.indexOf(a.status) - ORDER.indexOf(b.status))
  const { search, rows, more } = useLongList(all, 'Find a case', (trial) => trial.case, SHOWN_TRIALS)
  return (
    <Card title="Trials" lead="Select a trial to compare it with its recording, and to decide its texts. Those that did not pass come first.">
      {data && <RefreshError error={error} />}
      {search}
      <Table label="Trials" rows={rows} of={({ number }) => number} empty={data ? 'No trial matches.' : error?.message ?? 'Loading …'}
        more={more} columns={[
          { name: 'Case', wraps: true, show: (trial) => {
            const name = repeats > 1 ? `${trial.case}, repeat ${trial.repeat}` : trial.case
            const isComparable = trial.run && trial.status !== 'running'
            return isComparable ? <Link to="/evaluations/$id/trials/$trial" params={{ id, trial: String(trial.number) }}>{name}</Link> : name
          } },
          { name: 'Result', show: (trial) => <StatusBadge {...(status === 'interrupted' && trial.status === 'running' ? INTERRUPTED : STATUSES[trial.status])} small /> },
          { name: 'Findings', show: (trial) => <Findings trial={trial} /> },
          { name: 'Cost', figures: true, show: (trial) => trial.status !== 'pending' && cost(trial.costMicros) },
          { name: 'Duration', figures: true, show: ({ durationMs }) => durationMs !== undefined && span(durationMs) },
        ]} />
    </Card>
  )
}

const FAILURES: Record<Check['type'], string> = {
  sameEffects: 'The effects differ from the recording', toolCalled: 'A tool was not called as required', toolNotCalled: 'A forbidden tool call was made',
  expression: 'The result does not meet the expression', maxCost: 'The cost limit was not met', maxTurns: 'The turn limit was exceeded', judge: 'The model did not accept the result',
}

/** A check without a name of its own is named after its type. The console then says what happened. */
function describeResult(type: string, name: string, passed: boolean): string {
  const sentence = name.split(' ')[0] === type && (passed ? CHECK_TYPES : FAILURES)[type as Check['type']]
  return sentence || `The check “${name}” ${passed ? 'passed' : 'failed'}`
}

/** Lists the failed checks. A model's verdict is also listed if it passed, because it is only an opinion. */
export function Findings({ trial: { checks = [], detail, warnings = [] } }: { trial: Trial }) {
  const shown = checks.filter(({ passed, opinionOf }) => !passed || opinionOf)
  return (
    <ul className={css.findings}>
      {detail && shown.every(({ passed }) => passed) && <li>{withVisibleCodes(detail.replaceAll('\n', ' '))}</li>}
      {shown.map(({ type, name, passed, opinionOf, verdict, detail: text }, i) => (
        <li key={i}>
          <b>{verdict === 'undecided' ? 'The verdict is undecided' : verdict === 'different' ? 'The replay differs from the recording' : describeResult(type, name, passed)}</b> {opinionOf && <span className={css.opinion}>Opinion of the model {opinionOf}</span>}
          <p>{withVisibleCodes(text.replaceAll('\n', ' '))}</p>
        </li>
      ))}
      {[...new Set(warnings)].map((warning) => <li key={warning} className="quiet">{withVisibleCodes(warning)}</li>)}
    </ul>
  )
}
