import { expect, test } from 'vitest'
import { badgeOf, describeDelta, markWords, pairFields, verdictOfStep, type Change, type Text } from './comparison'

const marked = (text: string, other: string) => markWords(text, other).filter(({ differs }) => differs).map((it) => it.text.trim())

test('only the words that the other text lacks are marked, and no character is lost', () => {
  expect(marked('We refund 41 euros to you today.', 'We refund 40 euros today.')).toEqual(['41', 'to you'])
  expect(marked('a a', 'a a a')).toEqual([])
  expect(marked('new', '')).toEqual(['new'])
  const long = ` x\n${'word '.repeat(5_000)}y`
  expect(markWords(long, `z ${'word '.repeat(5_000)}`).map(({ text }) => text).join('')).toBe(long)
})

test('a field is marked only if the gateway reports a change of it', () => {
  const fields = pairFields({ 'a/b': 1, to: ['ann', 'bob'], note: 'Hello', unit: 'EUR' }, { 'a/b': 2, to: ['ann'], note: 'Hi' }, [
    { kind: 'value', path: '/a~1b' }, { kind: 'value', path: '/to' }, { kind: 'wording', path: '/note' }, { kind: 'approval', path: '' },
  ])
  expect(fields.map(({ name, change }) => [name, change])).toEqual([['a/b', 'value'], ['to.0', undefined], ['to.1', 'value'], ['note', 'wording'], ['unit', undefined]])
})

test('only a differing effect is shown as a failure', () => {
  expect(badgeOf({ kind: 'tool', status: 'missing', effect: true }).state).toBe('failed')
  expect(badgeOf({ kind: 'tool', status: 'missing', effect: false }).state).toBe('caution')
  expect(badgeOf({ kind: 'tool', status: 'reworded', effect: true }).state).toBe('skipped')
})

test('a saving is never rounded up to all of the cost', () => {
  expect([describeDelta(1_000, 1), describeDelta(1_000, 0), describeDelta(100, 135), describeDelta(10, 45)]).toEqual(['99% less', '100% less', '35% more', '4.5 times as much'])
})

test('a step has the verdict of its texts only if nothing else in it has changed', () => {
  const text = (path: string, verdict: Text['verdict']): Text => ({ id: path, kind: 'text', step: 0, tool: 'mail', path, recorded: 'a', replayed: 'b', verdict })
  const verdictOf = (changes: Change[], texts: Text[]) => verdictOfStep({ steps: [{ kind: 'tool', status: 'changed', effect: true, changes }], texts }, 0)
  const body: Change = { kind: 'value', path: '/body' }

  expect(verdictOf([body], [text('/body', 'same')])).toBe('same')
  expect(verdictOf([body], [text('/body', 'same'), text('/subject', 'undecided')])).toBe('undecided')
  expect(verdictOf([body, { kind: 'value', path: '/body2' }], [text('/body', 'same')])).toBeUndefined()
  expect(verdictOf([body, { kind: 'approval', path: '' }], [text('/body', 'same')])).toBeUndefined()
})
