import { useQuery } from '@tanstack/react-query'
import { useMemo } from 'react'
import { read, type Schemas } from '../api/gateway'
import { known, sampleAt, type Known, type Sample } from '../workflow/sample'
import { listAt, type Block, type Workflow } from '../workflow/tree'

export interface RunSample extends Sample { run: string; known: Known[] }

/** Returns the values that the selected step saw in a recent run, preferring a completed run. */
export function useSample(runs: Schemas['RunLine'][] | undefined, workflow: Workflow, block: Block | null): RunSample | null {
  const run = runs?.find(({ status }) => status === 'completed') ?? runs?.[0]
  const history = useQuery({ ...read('/v1/runs/{id}/history', { path: { id: run?.id ?? '' }, query: { limit: 500 } }), enabled: !!run && !!block, staleTime: 60_000 }).data
  return useMemo(() => {
    if (!run || !history || !block) return null
    const above = listAt(workflow, block.path.slice(0, -2))?.blocks[(block.path.at(-2) as number) - 1]
    const sample = sampleAt(history.items, block.path, above?.path ?? null)
    return sample && { ...sample, run: run.id, known: known(sample) }
  }, [run, history, workflow, block])
}
