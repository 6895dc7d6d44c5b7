import { key } from '../blocks/Blocks'
import type { State } from '../ui/StatusBadge'
import { retried, type Block, type List, type Workflow } from '../workflow/tree'
import type { Step } from './history'
import { pointer } from './describe'

/** Returns the state of each block. The state of a block without events is inferred from its position. */
export function states(workflow: Workflow, steps: Map<string, Step>): (block: Block) => State {
  const found = new Map<string, State>()
  const walk = (list: List | null) => {
    if (!list) return
    const reached = list.blocks.findLastIndex((block) => steps.has(pointer(block)))
    list.blocks.forEach((block, i) => {
      const own = steps.get(pointer(block))?.state
      const inner = retried(block)
      const within = inner && own === 'running' ? steps.get(pointer(inner))?.state : undefined
      // A step without events before the last reached step was on a branch that the run did not take.
      found.set(key(block.path), (within === 'done' ? own : within) ?? own ?? (i < reached && list.role !== 'branches' ? 'skipped' : 'ahead'))
      block.lists.forEach(walk)
    })
  }
  walk(workflow.main)
  return ({ path }) => found.get(key(path)) ?? 'ahead'
}
