import type { Schemas } from '../api/gateway'
import { parseAmount } from '../ui/formValues'
import { countOf } from '../ui/quantities'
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

export function describeSubject({ kind, name, version, member }: Subject): string {
  if (kind === 'external') return 'an external agent'
  if (kind === 'recording') return 'the recorded calls'
  const definition = version === 'live' ? `the live ${kind} ${name}` : `the draft of the ${kind} ${name}`
  return member ? `${definition} with the draft of the ${member.replace('/', ' ')}` : definition
}

/** The end of a digest tells the drafts of one agent or crew apart. */
export const shortDigest = (digest: string): string => digest.slice(-8)

/** Says what sets an evaluation apart from others of the same subject: its model, its draft and its choice of cases. */
export const describeVariant = ({ subject, model, allCases, trials, repeats }: Evaluation): string => [
  subject.kind !== 'recording' && (model === 'live' ? subject.model : model === 'recorded' ? 'Recorded replies' : model),
  subject.version === 'draft' && subject.digest && `Draft ${shortDigest(subject.digest)}`,
  allCases === false && `Partial: ${countOf(trials.total / repeats, 'case')}`,
].filter(Boolean).join(' · ')

/** A skipped trial is named apart, so that it does not read as one that failed. */
export function describeCounts({ total, passed, skipped, undecided = 0 }: Evaluation['trials']): string {
  if (skipped === total) return 'No trial was run'
  const counts = `${passed.toLocaleString('en')} of ${countOf(total - skipped, 'trial')} passed${undecided === 0 ? '' : `, ${skipped === 0 ? 'and ' : ''}${undecided.toLocaleString('en')} ${undecided === 1 ? 'is' : 'are'} undecided`}`
  return skipped === 0 ? counts : `${counts}, and ${skipped.toLocaleString('en')} ${skipped === 1 ? 'was' : 'were'} skipped`
}

/** The pass rate leaves out skipped trials, so an evaluation can fail at 100%. */
export const describeSkipped = ({ status, detail, trials: { skipped, total } }: Evaluation): string =>
  (skipped === 0 ? '' : (status === 'completed' && detail) || `${skipped.toLocaleString('en')} of ${countOf(total, 'trial')} skipped`)

/** Removes an evaluation's ID from the gateway's reason why a requirement is not met, for a page that links to that evaluation. */
export const omitEvaluation = (detail: string): string => detail.replace(/^[^.]*[^,] [0-9a-f]{24}\. /, '').replace(/, [0-9a-f]{24}(?=[.,])/, '')

/** The gateway judges a turn of a model comparison as a whole. Within a different turn, only prose with the same numbers counts as reworded. */
export function isRewording(recorded: unknown, candidate: unknown): boolean {
  const numbersOf = (value: unknown) => (typeof value === 'string' && /\S\s+\S+\s+\S/.test(value) ? String(value.match(/\d+/g)) : undefined)
  return numbersOf(recorded) !== undefined && numbersOf(recorded) === numbersOf(candidate)
}

/** Two replies without a tool call agree whatever they say, so a reader must see them. */
export const hasOtherText = ({ outcome, recorded, candidate }: Schemas['ModelComparison']['turns'][number]): boolean =>
  outcome === 'same' && recorded?.toolCalls.length === 0 && recorded.text !== candidate?.text

export function resultOf({ status, passed, undecided }: Pick<Evaluation, 'status' | 'passed' | 'undecided'>): { state: State; word: string } {
  switch (status) {
    case 'running': return { state: 'running', word: 'Running' }
    case 'cancelled': return { state: 'skipped', word: 'Cancelled' }
    case 'interrupted': return { state: 'caution', word: 'Interrupted' }
    case 'completed': return passed ? { state: 'done', word: 'Passed' } : undecided ? { state: 'asks', word: 'Undecided' } : { state: 'failed', word: 'Did not pass' }
  }
}
