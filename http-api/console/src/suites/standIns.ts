import { parseExactJson } from '../api/exactJson'
import { requireText, toArgumentRows, toArguments, valueText, type ArgumentRows } from './checks'

/** The answer to calls that a recording lacks. It has a result or an error. */
export interface StandIn { tool: string; arguments?: Record<string, unknown> | undefined; result?: unknown; error?: string }

export const ANSWERS = { result: 'A result', error: 'An error' }

/** A stand-in while it is edited. */
export interface StandInDraft { tool: string; arguments: ArgumentRows; answer: keyof typeof ANSWERS; result: string; error: string }

export const EMPTY_STAND_IN: StandInDraft = { tool: '', arguments: [], answer: 'result', result: '', error: '' }

/** Text that begins like JSON must be JSON, so that a missing bracket does not turn an object into a text. */
const BEGINS_LIKE_JSON = /^\s*[[{"]/

function resultText(result: unknown): string {
  const isPlain = typeof result === 'string' && result.trim() !== '' && !BEGINS_LIKE_JSON.test(result)
  return isPlain ? valueText(result) : JSON.stringify(result, null, 2) ?? ''
}

function parseResult(text: string, owner: string): unknown {
  requireText('Result', owner, text)
  try {
    return parseExactJson(text)
  } catch (error) {
    if (BEGINS_LIKE_JSON.test(text)) throw new Error(`“Result” of ${owner} is not valid JSON: ${(error as Error).message}`)
    return text
  }
}

export const toStandInDraft = ({ tool, arguments: given, result, error }: StandIn): StandInDraft =>
  ({ tool, arguments: toArgumentRows(given ?? {}), answer: typeof error === 'string' ? 'error' : 'result', result: resultText(result), error: error ?? '' })

/** Returns the stand-in, or throws an error that names it and the field. */
export function toStandIn(draft: StandInDraft, index: number): StandIn {
  const owner = `stand-in ${index + 1}`
  const call = { tool: requireText('Tool', owner, draft.tool), arguments: toArguments(draft.arguments, owner) }
  return draft.answer === 'error' ? { ...call, error: requireText('Error', owner, draft.error) } : { ...call, result: parseResult(draft.result, owner) }
}
