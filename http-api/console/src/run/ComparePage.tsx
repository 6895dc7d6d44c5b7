import { useSuspenseQuery } from '@tanstack/react-query'
import { Link, useNavigate, useParams, useSearch } from '@tanstack/react-router'
import type { ReactNode } from 'react'
import { read } from '../api/gateway'
import { ActionDialog } from '../forms/ActionDialog'
import { StatusBadge, STATE_LABELS } from '../ui/StatusBadge'
import { ButtonLink } from '../ui/Button'
import { about, dollars, stateOf } from '../ui/runs'
import { Page } from '../ui/Shell'
import { Toolbar, Card, Table } from '../ui/Table'
import { moment, span } from '../ui/time'
import { Value } from '../ui/Value'
import { brief } from '../workflow/sample'
import { differences, excerpts, paired, type Difference } from './compare'
import type { Step } from './history'
import { useHistory } from './useHistory'
import { formatError, stepHeading, type Run } from './describe'

const MAX_DIFFERENCES = 8

/** Compares two runs. By default, the other run is the origin of a fork, or else the latest completed run of the workflow. */
export default function ComparePage() {
  const { id } = useParams({ strict: false }) as { id: string }
  const { to } = useSearch({ strict: false }) as { to?: string }
  const go = useNavigate()
  const run = useSuspenseQuery(read('/v1/runs/{id}', { path: { id } })).data
  const others = useSuspenseQuery(read('/v1/runs', { query: { namespace: run.workflow.namespace, workflow: run.workflow.name, limit: 50 } })).data.items.filter((line) => line.id !== id)
  const other = String(to ?? run.forkedFrom?.run ?? (others.find(({ status }) => status === 'completed') ?? others[0])?.id ?? '')
  const choose = (next: string) => go({ to: '/runs/$id/compare', params: { id }, search: { to: next } as never })
  const actions = (
    <Toolbar>
      {other && <select aria-label="Compare with" value={other} onChange={({ target }) => void choose(target.value)}>
        {!others.some((line) => line.id === other) && <option>{other}</option>}
        {others.map((line) => <option key={line.id} value={line.id}>{about(line)}, {moment(line.startedAt)}: {STATE_LABELS[stateOf(line)]}</option>)}
      </select>}
      <ActionDialog button="Other run …" title="Compare with another run" act="Compare" fields={[{ name: 'number', label: 'Run ID', needed: true }]} send={({ number }) => choose(number!.trim())} />
      <ButtonLink href={`/runs/${id}`}>Back to run</ButtonLink>
    </Toolbar>
  )
  return other ? <Comparison key={`${id} ${other}`} run={run} id={other} actions={actions} /> : <Page title="This workflow has no other runs" actions={actions}>{null}</Page>
}

function Comparison({ run, id, actions }: { run: Run; id: string; actions: ReactNode }) {
  const other = useSuspenseQuery(read('/v1/runs/{id}', { path: { id } })).data
  const here = useHistory(run.id, run.endedAt)
  const there = useHistory(id, other.endedAt)
  const pairs = paired(here.steps, there.steps)
  const parted = pairs.filter((pair) => pair.one?.state !== pair.other?.state)
  // A group fails together with its inner step, and the inner step is more informative.
  const first = parted.find(({ task }, i) => !parted[i + 1]?.task.startsWith(`${task}/`))
  const reading = !(run.endedAt ? here.ended : here.started) || !(other.endedAt ? there.ended : there.started)
  const facts: [string, (run: Run) => ReactNode][] = [
    ['Run', (each) => <Link to="/runs/$id" params={{ id: each.id }}>{about(each)}</Link>],
    ['Workflow', ({ workflow }) => `${workflow.name} ${workflow.version}`],
    ['Started', ({ startedAt }) => moment(startedAt)],
    ['Duration', ({ startedAt, endedAt }) => (endedAt ? span(Date.parse(endedAt) - Date.parse(startedAt)) : 'In progress')],
    ['Cost', ({ usage }) => dollars((usage.costMicros ?? 0) / 1e6)],
  ]
  return (
    <Page title={reading ? 'Compare runs' : first ? `The runs diverge at “${stepHeading(first.task)}”` : 'Both runs took the same path'} lead="For a step that ran several times, the last execution is compared." actions={actions}>
      <Card title="Input differences"><Differences one={run.input} other={other.input} /></Card>
      <Card title="Steps">
        <Table label="Steps" rows={pairs} of={(pair) => pairs.indexOf(pair)} empty="Neither run has executed a step." columns={[
          { name: 'Step', wraps: true, show: ({ task }) => stepHeading(task) },
          { name: 'This run', show: ({ one }) => <StepStatus step={one} /> },
          { name: 'Other run', show: (pair) => <StepStatus step={pair.other} /> },
          { name: 'Output differences', show: (pair) => pair.one?.state === 'done' && pair.other?.state === 'done' && <Differences one={pair.one.output} other={pair.other.output} /> },
        ]} />
      </Card>
      <Card title="Summary">
        <Table label="Both runs" rows={facts} of={([name]) => name} empty="" columns={[{ name: 'Property', show: ([name]) => name }, { name: 'This run', show: ([, show]) => show(run) }, { name: 'Other run', show: ([, show]) => show(other) }]} />
      </Card>
    </Page>
  )
}

function StepStatus({ step }: { step?: Step }) {
  if (!step) return <span className="quiet">Not reached</span>
  return <div><StatusBadge state={step.state} small /><p className="quiet">{step.error ? formatError(step.error) : step.to !== undefined && span(step.to - step.from)}{step.times > 1 && ` (${step.times} times)`}</p></div>
}

function DifferenceLine({ at, one, other }: Difference) {
  const texts = typeof one === 'string' && typeof other === 'string' ? excerpts(one, other) : undefined
  const short = (value: unknown) => (typeof value === 'string' ? `“${brief(value, 80)}”` : brief(value, 80))
  const [here, there] = texts?.map((text) => `“${text}”`) ?? [short(one), short(other)]
  return (
    <li>
      {at && <><code>{at}</code>: </>}<b>{here}</b> in this run, <b>{there}</b> in the other
      {`${here}${there}`.includes('…') && (
        <details>
          <summary className="quiet">Show both in full</summary>
          <p className="quiet">This run</p><Value value={one} whole />
          <p className="quiet">Other run</p><Value value={other} whole />
        </details>
      )}
    </li>
  )
}

function Differences({ one, other }: { one: unknown; other: unknown }) {
  const found: Difference[] = []
  for (const each of differences(one, other)) if (found.push(each) > MAX_DIFFERENCES) break
  if (found.length === 0) return <span className="quiet">Identical</span>
  return (
    <ul>
      {found.slice(0, MAX_DIFFERENCES).map((each) => <DifferenceLine key={each.at} {...each} />)}
      {found.length > MAX_DIFFERENCES && <li className="quiet">and more</li>}
    </ul>
  )
}
