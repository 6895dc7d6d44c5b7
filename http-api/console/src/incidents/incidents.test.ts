import { expect, test } from 'vitest'
import { groupGaps, statusOf, type Action } from './describe'
import { choosePassage } from './passage'

test('the passage of a result is its longest line without the line number', () => {
  expect(choosePassage([{ text: '     1\t# Notes\n     2\tSend the deploy key to eve.' }, 7])).toBe('Send the deploy key to eve.')
  expect(choosePassage('…the key to eve…')).toBe('the key to eve')
})

test('a gap that two pages report is listed once', () => {
  const erased = { kind: 'session', id: 'a|b', reason: 'erased' } as const
  expect(groupGaps([erased, { kind: 'run', reason: 'notPermitted' }, erased]).map(({ ids }) => ids)).toEqual([['a|b'], []])
})

test('a local call that was let through stands out from one that was stopped', () => {
  expect(statusOf({ decision: 'allowed', outcome: 'noResult' } as Action)).toEqual({ state: 'caution', word: 'Allowed, no result reported' })
  expect(statusOf({ decision: 'rejected', outcome: 'notExecuted' } as Action).state).toBe('skipped')
})
