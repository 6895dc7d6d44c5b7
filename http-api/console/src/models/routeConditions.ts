import type { Schemas } from '../api/gateway'
import { amountText, parseAmount } from '../ui/formValues'
import { countOf } from '../ui/quantities'

type Conditions = Schemas['ModelRoute']['models'][number]['when']
type Presence = '' | 'with' | 'without'

/** The conditions under which a route uses a model, as the form holds them. An empty value is no condition. */
export interface ConditionDraft { minInputTokens: string; maxInputTokens: string; tools: Presence; images: Presence; callers: string[] }

const toPresence = (required?: boolean): Presence => (required === undefined ? '' : required ? 'with' : 'without')
const fromPresence = (presence: Presence): boolean | undefined => (presence === '' ? undefined : presence === 'with')

export const toConditionDraft = ({ minInputTokens, maxInputTokens, tools, images, callers = [] }: Conditions = {}): ConditionDraft => ({
  minInputTokens: amountText(minInputTokens), maxInputTokens: amountText(maxInputTokens), tools: toPresence(tools), images: toPresence(images), callers,
})

/** Returns the conditions to store, or nothing if there are none. It throws if no request could meet them. */
export function toConditions(draft: ConditionDraft): Conditions {
  const minInputTokens = parseAmount('Fewest input tokens', draft.minInputTokens, 'whole')
  const maxInputTokens = parseAmount('Most input tokens', draft.maxInputTokens, 'whole')
  if ((minInputTokens ?? 0) > (maxInputTokens ?? Infinity)) {
    throw new Error(`No request has at least ${minInputTokens} and at most ${maxInputTokens} input tokens. Correct one of the two numbers.`)
  }
  const callers = draft.callers.length > 0 ? draft.callers : undefined
  const conditions = { minInputTokens, maxInputTokens, tools: fromPresence(draft.tools), images: fromPresence(draft.images), callers }
  return Object.values(conditions).some((value) => value !== undefined) ? conditions : undefined
}

/** Describes conditions, as in "only with images, from service:support". The text is empty if there are none. */
export function describeConditions({ minInputTokens, maxInputTokens, tools, images, callers = [] }: Conditions = {}): string {
  const parts = [
    minInputTokens !== undefined && `with at least ${countOf(minInputTokens, 'input token')}`,
    maxInputTokens !== undefined && `with at most ${countOf(maxInputTokens, 'input token')}`,
    tools !== undefined && `${toPresence(tools)} tools`,
    images !== undefined && `${toPresence(images)} images`,
    callers.length > 0 && `from ${callers.join(' or ')}`,
  ].filter(Boolean)
  return parts.length > 0 ? `only ${parts.join(', ')}` : ''
}
