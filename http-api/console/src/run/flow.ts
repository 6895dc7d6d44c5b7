interface Work { parent: number; shape: string; input: unknown; /** The input of the next child step. */ next: unknown; result?: unknown; items: unknown[] }

const ROOT = 1
const SIDE_BY_SIDE = ['fork', 'map', 'collect']

/** Reconstructs step inputs and outputs. The history omits values that pass unchanged from one step to the next. */
export class Flow {
  private readonly works = new Map<number, Work>()

  /** Returns the input for an event that starts a step, and the output for an event that completes it. */
  take({ type, data }: { type: string; data: Record<string, unknown> }): unknown {
    const id = Number(data.id)
    if (type === 'workflow.started') this.begin(ROOT, 0, '', 'value' in data ? data.value : data.input)
    if (type === 'task.created' || type === 'item.started') this.begin(id, Number(data.parent), String(data.shape).toLowerCase(), this.works.get(Number(data.parent))?.next)
    const work = this.works.get(id)
    if (!work) return type === 'task.started' ? data.input : data.output
    const above = this.works.get(work.parent)
    switch (type) {
      case 'task.started':
        if ('input' in data) work.input = work.next = data.input
        return work.input
      case 'task.retried': case 'error.caught':
        work.next = work.input
        break
      case 'tool.returned': case 'model.returned': case 'run.returned':
        work.result = (data.outcome as { result?: unknown }).result
        break
      case 'task.returned':
        if ('result' in data) work.result = data.result
        break
      case 'item.completed':
        if (above) above.items[Number(data.index)] = above.shape === 'collect' ? { output: work.next } : work.next
        break
      case 'item.faulted':
        if (above?.shape === 'collect') above.items[Number(data.index)] = { error: data.error }
        break
      case 'task.completed': {
        const output = 'output' in data ? data.output : SIDE_BY_SIDE.includes(work.shape) ? Object.values(work.items) : work.result
        if (above && !SIDE_BY_SIDE.includes(above.shape)) above.next = output
        this.works.delete(id)
        return output
      }
    }
    return undefined
  }

  private begin(id: number, parent: number, shape: string, input: unknown) {
    this.works.set(id, { parent, shape, input, next: input, items: [] })
  }
}
