import type { Schemas } from '../api/gateway'
import { toPart, toolCalls, type Outcome, type Part, type ToolCall } from './model'

type LocalCall = Schemas['LocalCall']

const DECIDED: Partial<Record<LocalCall['decision'], Outcome>> = {
  denied: 'denied', rejected: 'rejected', expired: 'expired', withdrawn: 'withdrawn', waitingForApproval: 'approval',
}

/**
 * Gives the tool calls of a response the gateway's decisions on them.
 * Returns the local calls that the response does not show, such as those whose content was not kept.
 */
export function applyLocalCalls(response: Part[], localCalls: LocalCall[]): ToolCall[] {
  const unused = toolCalls(response)
  return localCalls.flatMap((local) => {
    const index = unused.findIndex(({ name }) => name === local.name)
    const shown = index < 0 ? undefined : unused.splice(index, 1)[0]
    const call: ToolCall = shown ?? { type: 'tool', name: local.name, arguments: local.arguments, outcome: 'requested' }
    Object.assign(call, { local, approval: local.approval, editedArguments: local.editedArguments, outcome: DECIDED[local.decision] ?? 'requested' })
    return shown ? [] : [call]
  })
}

/** Adds the results that no loaded message has, because they are on a later page or were not kept. */
export function addLocalResults(parts: Part[]): void {
  for (const call of toolCalls(parts)) {
    const result = call.local?.result
    if (!result || call.outcome !== 'requested') continue
    call.outcome = result.isError ? 'reportedError' : 'reported'
    if (result.content !== undefined) call.result = [toPart(result.content)]
  }
}
