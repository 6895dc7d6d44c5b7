import type { Run } from './describe'
import type { Step } from './history'

/**
 * Ends the steps that a failed run has left open. The journal keeps them open, because a retry continues them.
 * The steps around the failure have failed with it, and the others wait for that retry.
 */
export function closeSteps(
  steps: Map<string, Step>,
  { endedAt, error }: Pick<Run, 'endedAt' | 'error'>,
): Map<string, Step> {
  if (!endedAt || !error) return steps
  const close = (pointer: string, step: Step): Step => ({
    ...step,
    to: Date.parse(endedAt),
    state: `${error.instance}/`.startsWith(`${pointer}/`) ? 'failed' : 'waits',
  })
  return new Map([...steps].map(([pointer, step]) => [pointer, step.state === 'running' ? close(pointer, step) : step]))
}
