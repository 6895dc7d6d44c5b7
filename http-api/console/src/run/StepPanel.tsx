import { useNavigate } from '@tanstack/react-router'
import { useState } from 'react'
import { Tab, TabList, TabPanel, Tabs } from 'react-aria-components'
import { gateway, unwrap } from '../api/gateway'
import { ActionDialog } from '../forms/ActionDialog'
import { TextInput } from '../forms/inputs'
import { StatusBadge, type State } from '../ui/StatusBadge'
import { clock } from '../ui/time'
import { Raw, Value } from '../ui/Value'
import { heading } from '../workflow/names'
import type { Block } from '../workflow/tree'
import type { HistoryEvent } from './history'
import css from './RunPage.module.css'
import type { useHistory } from './useHistory'
import { formatError, describeEvent, pointer, type Run } from './describe'

const MAX_EVENTS = 200

/** Shows the history, input, output and raw events of one step. */
export function StepPanel({ run, block, state, history }: { run: Run; block: Block; state: State; history: ReturnType<typeof useHistory> }) {
  const at = pointer(block)
  const step = history.steps.get(at)
  const events = history.events.filter(({ task }) => task === at || task.startsWith(`${at}/`))
  return (
    <section className={css.panel}>
      <header><h2>{heading(block.name)}</h2><StatusBadge state={state} small /></header>
      <Tabs>
        <TabList aria-label="Step details" className={css.tabs!}><Tab id="story">History</Tab><Tab id="values">Input and output</Tab><Tab id="raw">Raw events</Tab></TabList>
        <TabPanel id="story" className={css.tab!}>
          <EventList events={events} empty="The run has not reached this step." />
        </TabPanel>
        <TabPanel id="values" className={css.tab!}>
          {step?.error && <p className={css.fault}>{formatError(step.error)}</p>}
          <h3>Input</h3><Value value={step?.input} />
          <h3>Output</h3><Value value={step?.output} />
        </TabPanel>
        <TabPanel id="raw" className={css.tab!}><Raw value={events.slice(-MAX_EVENTS)} /></TabPanel>
      </Tabs>
      {step && history.events.at(-1)?.type !== 'workflow.erased' && <Fork run={run} before={history.events.findLast(({ seq, time }) => seq < events[0]!.seq && time !== events[0]!.time)} />}
    </section>
  )
}

/** Shows the input, output and history of a whole run, in place of steps that the user cannot see. */
export function RunRecord({ run, events }: { run: Run; events: HistoryEvent[] }) {
  return (
    <section className={css.panel} aria-label="Input and history">
      <h2>Input and history</h2>
      <p className="quiet">Only the owners of this workflow can see its steps.</p>
      <h3>Input</h3><Value value={run.input} />
      {run.output !== undefined && <><h3>Output</h3><Value value={run.output} /></>}
      <h3>History</h3><EventList events={events} empty="No events have been loaded yet." />
    </section>
  )
}

function EventList({ events, empty }: { events: HistoryEvent[]; empty: string }) {
  const story = events.slice(-MAX_EVENTS * 3).flatMap((event) => { const said = describeEvent(event); return said ? [{ event, ...said }] : [] })
  return (
    <>
      {story.length === 0 ? <p className="quiet">{empty}</p> : (
        <ol className={css.story}>
          {story.slice(-MAX_EVENTS).map(({ event, who, what }) => <li key={event.seq}><time className="figures" dateTime={event.time}>{clock(event.time)}</time><p><b>{who}</b> {what}</p></li>)}
        </ol>
      )}
      {(story.length > MAX_EVENTS || events.length > MAX_EVENTS * 3) && <p className="quiet">Showing the most recent of {events.length.toLocaleString('en')} events.</p>}
    </>
  )
}

/** Starts a new run that shares this run's history up to the step. */
function Fork({ run, before }: { run: Run; before?: HistoryEvent }) {
  const go = useNavigate()
  const [version, setVersion] = useState('')
  const fork = () => unwrap(gateway.POST('/v1/runs/{id}/fork', { params: { path: { id: run.id } }, body: { atSeq: before!.seq, ...(version.trim() && { workflowVersion: version.trim() }) } }))
  if (!before) return null
  return (
    <ActionDialog button="Fork from here …" title="Fork a new run from this step?" act="Fork run" send={fork} done={({ id }) => go({ to: '/runs/$id', params: { id } })}>
      <p>The new run shares the history before this step. Later calls are executed again, and later approvals are requested again.</p>
      <TextInput label="Workflow version" optional placeholder={run.workflow.version} value={version} onChange={setVersion} />
    </ActionDialog>
  )
}
