import { useQuery } from '@tanstack/react-query'
import { useMemo } from 'react'
import { read, type Schemas } from '../api/gateway'
import type { DataFlow } from '../workflow/dataFlow'
import { known, sampleAt, type Sample } from '../workflow/sample'
import { suggestions, type Suggestion } from '../workflow/suggestions'
import { listAt, type Block, type Workflow } from '../workflow/tree'

/** The paths that a field can refer to, and the values that its step saw in a recent run, if there is one. */
export interface RunSample { values: Sample | null; known: Suggestion[] }

interface StepSamples { input: RunSample | null; result: RunSample | null }

/** Returns the suggestions for the selected step's input and result. Values come from a completed run if possible. */
export function useSample(runs: Schemas['RunLine'][] | undefined, workflow: Workflow, flow: DataFlow, block: Block | null): StepSamples {
  const run = runs?.find(({ status }) => status === 'completed') ?? runs?.[0]
  const history = useQuery({ ...read('/v1/runs/{id}/history', { path: { id: run?.id ?? '' }, query: { limit: 500 } }), enabled: !!run && !!block, staleTime: 60_000 }).data
  return useMemo(() => {
    const data = block && flow.steps.get(block)
    if (!block || !data) return { input: null, result: null }
    const above = listAt(workflow, block.path.slice(0, -2))?.blocks[(block.path.at(-2) as number) - 1]
    const values = history ? sampleAt(history.items, block.path, above?.path ?? null) : null
    const sampled = values ? known(values) : []
    const context = sampled.filter(({ path }) => path.startsWith('$context'))
    return {
      input: { values, known: suggestions(data.input, flow.workflowInput, sampled) },
      result: { values: null, known: suggestions(data.result, flow.workflowInput, context) },
    }
  }, [history, workflow, flow, block])
}
