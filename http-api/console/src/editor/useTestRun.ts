import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { parseExactJson } from '../api/exactJson'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { named } from '../run/compare'
import { summarize, type HistoryEvent } from '../run/history'
import { pointer } from '../run/describe'
import { every, type Workflow } from '../workflow/tree'
import type { TestInput } from './mocks'

/** Runs the draft on the gateway as a dry run, without side effects. */
export function useTestRun(text: string, workflow: Workflow) {
  const [given, give] = useState<TestInput>({ standIns: {} })
  const [played, setPlayed] = useState<Schemas['Rehearsed'] & ReturnType<typeof summarize> & { text: string }>()
  const { mutate, isPending, error } = useMutation({
    mutationFn: async ({ input, standIns, recorded = [] }: TestInput) => {
      const tasks = new Set([...[...every(workflow.main)].map(pointer), ...recorded, ...(played?.asked ?? []).map(({ task }) => task)])
      const body = { definition: text, input, standIns: [...tasks].filter((task) => standIns[named(task)]).map((task) => ({ task, ...standIns[named(task)] })) }
      const answer = parseExactJson(await unwrap(gateway.POST('/v1/workflows/try', { body, parseAs: 'text' }))) as Schemas['Rehearsed']
      return { ...answer, ...summarize(answer.history as HistoryEvent[]), text }
    },
    onSuccess: setPlayed,
  })
  return { given, give, played, current: played?.text === text ? played : undefined, play: (now: TestInput) => { give(now); mutate(now) }, isPending, error }
}
