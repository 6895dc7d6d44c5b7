import { parseExactJson } from '../api/exactJson'
import type { Schemas } from '../api/gateway'
import { amountText, parseAmount } from '../ui/formValues'
import { countOf } from '../ui/quantities'
import { dollars } from '../ui/runs'

export type Check = Schemas['SuiteCheck']

export const CHECK_TYPES: Record<Check['type'], string> = {
  sameEffects: 'The effects are the same', toolCalled: 'A tool is called', toolNotCalled: 'A tool is not called', expression: 'An expression holds for the result',
  maxCost: 'The cost is within a limit', maxTurns: 'The turns are within a limit', judge: 'A model accepts the result',
}

/** A check while it is edited. Its values stay text, so that a typing error is reported when it is saved. */
export interface CheckDraft { type: Check['type']; name: string; tool: string; arguments: ArgumentRows; amount: string; expression: string; model: string; criteria: string; exactText?: boolean | undefined }

/** Reads text as a number, a flag, a list or an object if it is written as one. Anything else is text. */
export function parseValue(text: string): unknown {
  try {
    return parseExactJson(text)
  } catch {
    return text
  }
}

/** Writes a value so that `parseValue` returns it. Only a text that looks like another value gets quotes. */
export const valueText = (value: unknown): string => (typeof value === 'string' && parseValue(value) === value && !value.includes('\n') ? value : JSON.stringify(value))

export type ArgumentRows = [name: string, value: string][]

export const toArgumentRows = (given: object = {}): ArgumentRows => Object.entries(given).map(([key, value]) => [key, valueText(value)])

/** Returns the arguments that a call must have. `owner` names the check or the stand-in in an error. */
export function toArguments(rows: ArgumentRows, owner: string): Record<string, unknown> | undefined {
  const given = rows.filter((row) => row.join('') !== '').map(([key, value]) => [requireText('Argument', owner, key), parseValue(value)] as const)
  if (new Map(given).size < given.length) throw new Error(`An argument is named twice in ${owner}.`)
  return given.length > 0 ? Object.fromEntries(given) : undefined
}

export function requireText(label: string, owner: string, text: string): string {
  if (text.trim() === '') throw new Error(`Fill in “${label}” of ${owner}.`)
  return text.trim()
}

export const toDraft = ({ type, name = '', tool = '', arguments: given, times, dollars: money, turns, expression = '', model = '', criteria = '', exactText }: Check): CheckDraft => ({
  type, name, tool, expression, model, criteria, exactText, amount: amountText(times ?? money ?? turns), arguments: toArgumentRows(given),
})

/** Returns the check with the fields of its type, or throws an error that names the check and the field. */
export function toCheck(draft: CheckDraft, index: number): Check {
  const owner = `check ${index + 1}`
  const need = (label: string, text: string) => requireText(label, owner, text)
  const common = { type: draft.type, name: draft.name.trim() || undefined }
  const toolCall = () => ({ ...common, tool: need('Tool', draft.tool), arguments: toArguments(draft.arguments, owner) as Check['arguments'] })
  switch (draft.type) {
    case 'sameEffects': return { ...common, exactText: draft.exactText }
    case 'toolCalled': return { ...toolCall(), times: parseAmount('Number of calls', draft.amount, 'whole') }
    case 'toolNotCalled': return toolCall()
    case 'expression': return { ...common, expression: need('Expression', draft.expression) }
    case 'maxCost': return { ...common, dollars: parseAmount('Dollars', need('Dollars', draft.amount)) }
    case 'maxTurns': return { ...common, turns: parseAmount('Model calls', need('Model calls', draft.amount), 'whole') }
    case 'judge': return { ...common, model: need('Judging model', draft.model), criteria: need('Criteria', draft.criteria) }
  }
}

export function describeCheck(check: Check): string {
  const given = Object.entries(check.arguments ?? {}).map(([key, value]) => `${key} = ${valueText(value)}`).join(', ')
  const call = given && ` with ${given}`
  switch (check.type) {
    case 'sameEffects': return `The effects are the same as in the recording${check.exactText ? ', word for word' : ''}.`
    case 'toolCalled': return `The agent calls ${check.tool}${call}${check.times === undefined ? '' : ` exactly ${check.times === 1 ? 'once' : `${check.times} times`}`}.`
    case 'toolNotCalled': return `The agent does not call ${check.tool}${call}.`
    case 'expression': return `The result meets the expression ${check.expression}`
    case 'maxCost': return `The model calls cost at most ${dollars(check.dollars ?? 0)}.`
    case 'maxTurns': return `The agent makes at most ${countOf(check.turns ?? 0, 'model call')}.`
    case 'judge': return `In the opinion of the model ${check.model}: ${check.criteria}`
  }
}
