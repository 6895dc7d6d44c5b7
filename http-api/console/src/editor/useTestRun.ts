import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { named } from '../run/compare'
import { summarize, type HistoryEvent } from '../run/history'
import { pointer } from '../run/describe'
import { every, type Workflow } from '../workflow/tree'

export type StandIn = Omit<Schemas['StandIn'], 'task'>
/** The input and mock results of a test. Mocks are keyed by step name, so they follow a step that moves. */
export interface TestInput { input?: unknown; standIns: Record<string, StandIn> }

/** Runs the draft on the gateway as a dry run, without side effects. */
export function useTestRun(text: string, workflow: Workflow) {
  const [given, give] = useState<TestInput>({ standIns: {} })
  const [played, setPlayed] = useState<Schemas['Rehearsed'] & ReturnType<typeof summarize> & { text: string }>()
  const { mutate, isPending, error } = useMutation({
    mutationFn: async ({ input, standIns }: TestInput) => {
      const tasks = new Set([...[...every(workflow.main)].map(pointer), ...(played?.asked ?? []).map(({ task }) => task)])
      const body = { definition: text, input, standIns: [...tasks].filter((task) => standIns[named(task)]).map((task) => ({ task, ...standIns[named(task)] })) }
      const answer = await unwrap(gateway.POST('/v1/workflows/try', { body }))
      return { ...answer, ...summarize(answer.history as HistoryEvent[]), text }
    },
    onSuccess: setPlayed,
  })
  return { given, give, played, current: played?.text === text ? played : undefined, play: (now: TestInput) => { give(now); mutate(now) }, isPending, error }
}

/** Extracts the input, results, decisions and events of a real run from its history. */
export function mocksFromHistory(events: HistoryEvent[]): TestInput {
  const standIns: Record<string, StandIn> = {}
  for (const { type, task, data } of events) {
    const add = (more: StandIn) => { standIns[named(task)] = { ...standIns[named(task)], ...more } }
    if (type === 'tool.returned' || type === 'run.returned') add({ result: (data.outcome as { result?: unknown }).result })
    if (type === 'approval.decided') add({ decision: (data.vote as StandIn).decision })
    if (type === 'approval.expired') add({ decision: 'nobody' })
    if (type === 'event.received') {
      const { type: kind, source, subject, data: content, extensions } = data.event as Record<string, object>
      add({ events: [...(standIns[named(task)]?.events ?? []), { ...extensions, type: kind, source, subject, data: content }] })
    }
  }
  return { input: events[0]?.data.input, standIns }
}
