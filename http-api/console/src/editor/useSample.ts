import { useQuery } from '@tanstack/react-query'
import { useMemo } from 'react'
import { read, type Schemas } from '../api/gateway'
import { named } from '../run/compare'
import { pointer } from '../run/describe'
import { summarize, type HistoryEvent } from '../run/history'
import type { DataFlow } from '../workflow/dataFlow'
import { namedValues } from '../workflow/namedValues'
import { sampleAt, type Examples, type Sample } from '../workflow/sample'
import { isStructured } from '../workflow/scalar'
import type { Stage } from '../workflow/sites'
import { suggestions, type Suggestion } from '../workflow/suggestions'
import { listAt, type Block } from '../workflow/tree'

/** The values that a field can read, and those that its step saw in a recent run, if there is one. */
export interface RunSample {
  values: Sample | null
  known: Suggestion[]
}

export type Sampler = (block: Block, stage: Stage) => RunSample

/** Returns the values for any part of a step. Examples come from a completed run if possible, or else from a test. */
export function useSample(runs: Schemas['RunLine'][] | undefined, flow: DataFlow, tested?: HistoryEvent[]): Sampler {
  const run = runs?.find(({ status }) => status === 'completed') ?? runs?.[0]
  const history = read('/v1/runs/{id}/history', { path: { id: run?.id ?? '' }, query: { limit: 500 } })
  const recorded = useQuery({ ...history, enabled: !!run, staleTime: 60_000 }).data?.items as HistoryEvent[] | undefined
  return useMemo(() => sampler(flow, recorded ?? tested ?? []), [flow, recorded, tested])
}

export function sampler(flow: DataFlow, events: HistoryEvent[]): Sampler {
  const { steps, calls, started } = summarize(events)
  // A step that has moved within its list is still found.
  const isOf = (block: Block, task: string) => named(task) === named(pointer(block))
  const samples = new Map<string, RunSample>()

  function sample(block: Block, stage: Stage): RunSample {
    const above = listAt(flow.workflow, block.path.slice(0, -2))?.blocks[(block.path.at(-2) as number) - 1]
    const seen = sampleAt(events, block.path, above?.path ?? null)
    const examples: Examples = {
      input: started?.data.input,
      context: isStructured(seen?.context) ? seen.context : null,
      output: (of) => [...steps].find(([task]) => isOf(of, task))?.[1].output,
      sent: (of) => calls.findLast(({ task }) => isOf(of, task))?.what,
    }
    const saved = namedValues(flow)
      .map(({ key, holds, block: of }) => [key, holds === 'result' ? examples.output(of) : examples.sent(of)])
      .filter(([, value]) => value !== undefined)
    const context = saved.length > 0 ? { ...examples.context, ...Object.fromEntries(saved) } : seen?.context
    const values = seen && (stage === 'input' || stage === 'received') ? { ...seen, context } : null
    return { values, known: suggestions(flow, block, stage, examples) }
  }

  return (block, stage) => {
    const key = `${pointer(block)} ${stage}`
    if (!samples.has(key)) samples.set(key, sample(block, stage))
    return samples.get(key)!
  }
}
