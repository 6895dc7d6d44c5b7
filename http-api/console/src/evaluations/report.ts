import type { Schemas } from '../api/gateway'
import { parseAmount } from '../ui/formValues'
import type { State } from '../ui/StatusBadge'

export type Evaluation = Schemas['Evaluation']
export type Subject = Schemas['EvaluationSubject']

/** Only all is 100%, and only none is 0%. */
export const percent = (share: number): string => `${share > 0 && share < 1 ? Math.min(99, Math.max(1, Math.round(share * 100))) : Math.round(share * 100)}%`

/** Formats a required share for a field or a sentence, without rounding it to a whole percentage. */
export const exactPercent = (share: number): string => String(Number((share * 100).toFixed(6)))

export function parsePassRate(text: string): number {
  const rate = parseAmount('Required pass rate', text.replace(/\s*%\s*$/, '')) ?? 100
  if (rate <= 0 || rate > 100) throw new Error('“Required pass rate” must be a percentage above 0 and up to 100.')
  return Number((rate / 100).toFixed(8))
}

export function describeSubject({ kind, name, version }: Subject): string {
  if (kind === 'external') return 'an external agent'
  if (kind === 'recording') return 'the recorded calls'
  return version === 'live' ? `the live ${kind} ${name}` : `the draft of the ${kind} ${name}`
}

export function resultOf({ status, passed }: Pick<Evaluation, 'status' | 'passed'>): { state: State; word: string } {
  switch (status) {
    case 'running': return { state: 'running', word: 'Running' }
    case 'cancelled': return { state: 'skipped', word: 'Cancelled' }
    case 'interrupted': return { state: 'caution', word: 'Interrupted' }
    case 'completed': return passed ? { state: 'done', word: 'Passed' } : { state: 'failed', word: 'Did not pass' }
  }
}
