import { expect, test } from 'vitest'
import { mayEvaluate, mayReadCase } from './access'
import { describeCounts, exactPercent, hasOtherText, isRewording, omitEvaluation, parsePassRate, percent } from './report'

test('one failure among many trials is not rounded away', () => {
  expect([0, 0.001, 0.5, 0.999, 1].map(percent)).toEqual(['0%', '1%', '50%', '99%', '100%'])
})

test('a required pass rate survives its form', () => {
  for (const rate of [0.57, 0.995, 0.07, 1]) expect(parsePassRate(exactPercent(rate))).toBe(rate)
  expect(parsePassRate('90 %')).toBe(0.9)
  expect(() => parsePassRate('0')).toThrow('above 0')
})

test('the reason against publishing loses only the ID of the evaluation', () => {
  const id = '6b30fe828c0ff2d14a491ee1'
  expect(omitEvaluation(`Its latest evaluation is ${id}. 2 of 10 trials did not run.`)).toBe('2 of 10 trials did not run.')
  expect(omitEvaluation(`The member agent/a changed during its latest evaluation, ${id}. Run it again.`)).toBe('The member agent/a changed during its latest evaluation. Run it again.')
})

test('a changed amount is no rewording, even within a sentence', () => {
  expect([isRewording(250, 500), isRewording('EUR', 'USD'), isRewording('We refund 250 EUR.', 'We refund 500 EUR.')]).toEqual([false, false, false])
  expect(isRewording('We refund 250 EUR.', 'You get 250 EUR back.')).toBe(true)
})

test('an evaluation needs the permissions for its subject and its cases in every namespace', () => {
  const everywhere = (...permissions: string[]) => permissions.map((permission) => ({ namespace: '*', permission }))
  const tester = everywhere('suite:evaluate', 'agent:support:*', 'thread:read')
  expect(['support', 'billing'].map((name) => mayEvaluate(tester, { kind: 'agent', name }))).toEqual([true, false])
  expect(mayEvaluate(tester, { kind: 'recording' })).toBe(false)
  expect(mayReadCase([...tester, { namespace: 'shop', permission: 'run:read' }], 'job')).toBe(false)
  expect((['job', 'session', 'file'] as const).map((kind) => mayReadCase(everywhere('run:read', 'thread:read'), kind))).toEqual([true, false, true])
})

test('a skipped trial is not counted among those that did not pass', () => {
  const trials = { total: 3, pending: 0, running: 0, passed: 2, failed: 0, error: 0, skipped: 1 }
  expect(describeCounts(trials)).toBe('2 of 2 trials passed, and 1 was skipped')
  expect(describeCounts({ ...trials, passed: 0, skipped: 3 })).toBe('No trial was run')
})

test('replies without a tool call are shown if their texts differ', () => {
  const reply = (text: string) => ({ model: 'm', toolCalls: [], text, latencyMs: 1 })
  expect(hasOtherText({ turn: 1, outcome: 'same', recorded: reply('Hello.'), candidate: reply('I cannot help.') })).toBe(true)
  expect(hasOtherText({ turn: 1, outcome: 'same', recorded: reply('Hello.'), candidate: reply('Hello.') })).toBe(false)
})
