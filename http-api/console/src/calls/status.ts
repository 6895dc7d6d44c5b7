import type { Schemas } from '../api/gateway'
import { codeWords } from '../ui/plainWords'
import type { State } from '../ui/StatusBadge'

export type ModelCall = Schemas['ModelCall']
type Result = Pick<ModelCall, 'status' | 'errorCode'>

const UNPROCESSABLE = 422
const DISCONNECTED = 499
const LOST = 598

export function describeStatus({ status }: Result): { state: State; word: string } {
  if (status === 200) return { state: 'done', word: 'OK' }
  if (status === DISCONNECTED) return { state: 'skipped', word: 'Cancelled' }
  if (status === LOST) return { state: 'unknown', word: 'Lost' }
  return { state: 'failed', word: `Failed (${status})` }
}

export function describeFailure({ status, errorCode }: Result): string {
  if (status === DISCONNECTED) return 'The call was cancelled, or its client disconnected.'
  if (status === LOST) return 'The call was lost when its node stopped. The provider may still bill it.'
  return `The call failed with the status ${status}${errorCode ? ` (${codeWords(errorCode)})` : ''}.${status === UNPROCESSABLE ? ' The model APIs report this status as 400.' : ''}`
}

/** Says why a cost is an estimate, or returns nothing if the call does not show that. */
export function explainEstimate({ estimated, quantities = [] }: Pick<ModelCall, 'estimated' | 'quantities'>): string | undefined {
  const names = (mark: 'unpriced' | 'assumed'): string => quantities.filter((it) => it[mark]).map(({ name, model }) => (model ? `${name} of ${model}` : name)).join(', ')
  const reasons = [names('unpriced') && `No price has a rate for ${names('unpriced')}.`, names('assumed') && `The provider did not report ${names('assumed')}.`].filter(Boolean)
  return estimated && reasons.length > 0 ? ['The cost is an estimate.', ...reasons].join(' ') : undefined
}

/** A lost call has no cost, and shows the estimate that its budgets counted. */
export function describeCost({ status, costMicros, budgetedMicros, estimated }: Pick<ModelCall, 'status' | 'costMicros' | 'budgetedMicros' | 'estimated'>, format: (micros: number) => string): string {
  const micros = costMicros ?? budgetedMicros
  if (micros === undefined) return status === 200 ? 'no price' : 'unknown'
  return `${format(micros)}${estimated ? ' (estimated)' : ''}`
}
