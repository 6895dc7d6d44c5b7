import { expect, test } from 'vitest'
import { badgeOf, titleOf, type Problem } from './describe'
import { applyChoice, summarizePreview } from './preview'
import { toHours } from './series'

test('an hour without calls keeps its place and has no latency', () => {
  const hours = toHours(
    [{ at: '2026-05-01T10:00:00Z', calls: 4, failures: 1, latencyMs: 80 }],
    Date.parse('2026-05-01T11:30:00Z'),
  )
  expect(hours).toHaveLength(24)
  expect(hours.slice(-2).map(({ calls, latencyMs }) => [calls, latencyMs])).toEqual([
    [4, 80],
    [0, undefined],
  ])
})

test('the newest hour is shown although the browser’s clock is behind', () => {
  const hours = toHours([{ at: '2026-05-01T10:00:00Z', calls: 4, failures: 4 }], Date.parse('2026-05-01T09:58:00Z'))
  expect(hours.at(-1)?.failures).toBe(4)
})

test('a preview counts reads and writes apart, and only for the runs that will be retried', () => {
  const read = { task: '/do/0/a', target: 'http', writes: false }
  const write = { ...read, writes: true }
  const summary = summarizePreview({
    total: 10,
    runs: [
      { run: 'a', action: 'reread', sends: [read, write], keptWrites: 0 },
      { run: 'b', action: 'continue', sends: [write], keptWrites: 1 },
      { run: 'c', action: 'skip', sends: [write], keptWrites: 5 },
    ],
  })
  expect(summary).toMatchObject({
    repairable: 9,
    keptWrites: 1,
    sends: [
      { writes: true, count: 2 },
      { writes: false, count: 1 },
    ],
  })
})

test('a person can change the choice of every run except one that needs work of its own', () => {
  const plan = { sends: [], keptWrites: 0 }
  const choice = applyChoice(
    [
      { ...plan, run: 'kept', action: 'continue' },
      { ...plan, run: 'dropped', action: 'continue' },
      { ...plan, run: 'twin', action: 'skip', leftOut: 'duplicate' },
      { ...plan, run: 'wanted', action: 'skip', leftOut: 'rejected', from: '/do/0/a' },
      { ...plan, run: 'unknown', action: 'skip' },
    ],
    new Set(['dropped', 'wanted', 'unknown']),
  )
  expect(choice.runs.map(({ action }) => action)).toEqual(['continue', 'skip', 'skip', 'reread', 'skip'])
  expect(choice).toMatchObject({ include: ['wanted'], exclude: ['dropped', 'twin'] })
})

test('an open problem is red until its runs are repaired', () => {
  const open = { state: 'open', kind: 'failure', code: 'timeout', unfinishedRuns: 0 } as Problem
  expect(badgeOf(open)).toEqual({ state: 'failed', word: 'Failing' })
  expect(badgeOf({ ...open, repaired: true })).toEqual({ state: 'done', word: 'Repaired' })
})

test('a title names its step and its error in words', () => {
  const title = 'default/bill: sumUp fails with expression_failed'
  expect(titleOf({ title })).toBe('bill: “Sum up” fails (expression failed)')
})
