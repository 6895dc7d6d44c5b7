import { useEffect, useState } from 'react'
import { brief, type Sample } from '../workflow/sample'
import { evaluate } from './calls'

export interface Outcome { good: boolean; words: string }

/** Evaluates an expression against a real run after a typing pause. Returns null if there is nothing to evaluate. */
export function useEvaluation(expression: string | null, seen: Sample | null): Outcome | null {
  const [outcome, setOutcome] = useState<Outcome & { of: string } | null>(null)
  useEffect(() => {
    if (!expression || !seen) return
    const stop = new AbortController()
    const timer = setTimeout(() => void evaluate(expression, seen.input, { context: seen.context, input: seen.input, workflow: { input: seen.begin } }, stop.signal).then(({ value, error }) => {
      const fault = typeof error === 'string' ? error : (error?.detail ?? error?.message)
      setOutcome({ of: expression, good: error === undefined, words: error === undefined ? brief(value, 160) : (fault ?? 'The expression cannot be evaluated.') })
    }, () => !stop.signal.aborted && setOutcome(null)), 350)
    return () => { clearTimeout(timer); stop.abort() }
  }, [expression, seen])
  return outcome?.of === expression ? outcome : null
}
