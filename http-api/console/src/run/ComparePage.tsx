import { useSuspenseQuery } from '@tanstack/react-query'
import { Link, useNavigate, useParams, useSearch } from '@tanstack/react-router'
import type { ReactNode } from 'react'
import { read } from '../api/gateway'
import { Aspect, WORDS } from '../ui/Aspect'
import { ButtonLink } from '../ui/Button'
import { FormDialog } from '../ui/Form'
import { about, dollars, stateOf } from '../ui/runs'
import { Page } from '../ui/Shell'
import { Bar, Board, Table } from '../ui/Table'
import { moment, span } from '../ui/time'
import { brief } from '../workflow/sample'
import { differences, paired, type Difference } from './compare'
import type { Step } from './history'
import { useHistory } from './useHistory'
import { fault, last, type Run } from './words'

const MOST = 8

/** A run beside another: its origin if it is a fork, else the newest of its workflow that went well, unless one is chosen. */
export default function ComparePage() {
  const { id } = useParams({ strict: false }) as { id: string }
  const { to } = useSearch({ strict: false }) as { to?: string }
  const go = useNavigate()
  const run = useSuspenseQuery(read('/v1/runs/{id}', { path: { id } })).data
  const others = useSuspenseQuery(read('/v1/runs', { query: { namespace: run.workflow.namespace, workflow: run.workflow.name, limit: 50 } })).data.items.filter((line) => line.id !== id)
  const other = String(to ?? run.forkedFrom?.run ?? (others.find(({ status }) => status === 'completed') ?? others[0])?.id ?? '')
  const choose = (next: string) => go({ to: '/runs/$id/compare', params: { id }, search: { to: next } as never })
  const actions = (
    <Bar>
      {other && <select aria-label="Compare with" value={other} onChange={({ target }) => void choose(target.value)}>
        {!others.some((line) => line.id === other) && <option>{other}</option>}
        {others.map((line) => <option key={line.id} value={line.id}>{about(line)}, {moment(line.startedAt)}: {WORDS[stateOf(line)]}</option>)}
      </select>}
      <FormDialog button="Any other …" title="Compare with which run?" act="Compare" fields={[{ name: 'number', needed: true }]} send={({ number }) => choose(number!.trim())} />
      <ButtonLink href={`/runs/${id}`}>Back to the run</ButtonLink>
    </Bar>
  )
  return other ? <Both key={`${id} ${other}`} run={run} id={other} actions={actions} /> : <Page title="This workflow has no other run" actions={actions}>{null}</Page>
}

function Both({ run, id, actions }: { run: Run; id: string; actions: ReactNode }) {
  const other = useSuspenseQuery(read('/v1/runs/{id}', { path: { id } })).data
  const here = useHistory(run.id, !run.endedAt)
  const there = useHistory(id, !other.endedAt)
  const pairs = paired(here.steps, there.steps)
  const parted = pairs.filter((pair) => pair.one?.state !== pair.other?.state)
  // A group fails with the step in it, which says more.
  const first = parted.find(({ task }, i) => !parted[i + 1]?.task.startsWith(`${task}/`))
  const reading = !(run.endedAt ? here.ended : here.started) || !(other.endedAt ? there.ended : there.started)
  const facts: [string, (run: Run) => ReactNode][] = [
    ['Run', (each) => <Link to="/runs/$id" params={{ id: each.id }}>{about(each)}</Link>],
    ['Workflow', ({ workflow }) => `${workflow.name} ${workflow.version}`],
    ['Started', ({ startedAt }) => moment(startedAt)],
    ['Took', ({ startedAt, endedAt }) => (endedAt ? span(Date.parse(endedAt) - Date.parse(startedAt)) : 'is under way')],
    ['Cost', ({ usage }) => dollars((usage.costMicros ?? 0) / 1e6)],
  ]
  return (
    <Page title={reading ? 'Two runs' : first ? `They part at “${last(first.task)}”` : 'Both went the same way'} lead="Of a step that was done several times, the last time is compared." actions={actions}>
      <Board title="What they were given"><Differences one={run.input} other={other.input} /></Board>
      <Board title="Step by step">
        <Table label="Steps" rows={pairs} of={(pair) => pairs.indexOf(pair)} empty="Neither has taken a step." columns={[
          { name: 'Step', show: ({ task }) => last(task) },
          { name: 'This run', show: ({ one }) => <Standing step={one} /> },
          { name: 'The other', show: (pair) => <Standing step={pair.other} /> },
          { name: 'What went out', show: (pair) => pair.one?.state === 'done' && pair.other?.state === 'done' && <Differences one={pair.one.output} other={pair.other.output} /> },
        ]} />
      </Board>
      <Board title="In all">
        <Table label="Both runs" rows={facts} of={([name]) => name} empty="" columns={[{ name: 'What', show: ([name]) => name }, { name: 'This run', show: ([, show]) => show(run) }, { name: 'The other', show: ([, show]) => show(other) }]} />
      </Board>
    </Page>
  )
}

function Standing({ step }: { step?: Step }) {
  if (!step) return <span className="quiet">did not come here</span>
  return <div><Aspect state={step.state} small /><p className="quiet">{step.error ? fault(step.error) : step.to !== undefined && span(step.to - step.from)}{step.times > 1 && ` (${step.times} times)`}</p></div>
}

function Differences({ one, other }: { one: unknown; other: unknown }) {
  const found: Difference[] = []
  for (const each of differences(one, other)) if (found.push(each) > MOST) break
  if (found.length === 0) return <span className="quiet">the same</span>
  const said = (value: unknown) => <b>{typeof value === 'string' ? `“${brief(value, 80)}”` : brief(value, 80)}</b>
  return (
    <ul>
      {found.slice(0, MOST).map((each) => <li key={each.at}>{each.at && <><code>{each.at}</code>: </>}{said(each.one)} here, {said(each.other)} there</li>)}
      {found.length > MOST && <li className="quiet">and more</li>}
    </ul>
  )
}
