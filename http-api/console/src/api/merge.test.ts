import { expect, test } from 'vitest'
import { mergeChanges } from './merge'

const [ask, deny, allow] = [{ id: 'ask', when: 'a' }, { id: 'deny' }, { id: 'allow' }]
const replaced = (result: ReturnType<typeof mergeChanges>) =>
  result.changes.filter(({ isReplaced }) => isReplaced).map(({ path }) => path.join('/'))

test('changes of different fields are both kept, also inside an object', () => {
  const result = mergeChanges(
    { mode: 'shadow', config: { url: 'a', old: 1 } },
    { mode: 'enforce', config: { url: 'b', old: 1 }, description: '' },
    { mode: 'shadow', config: { url: 'a' }, description: 'Theirs' },
  )

  expect(result.merged).toEqual({ mode: 'enforce', config: { url: 'b' }, description: 'Theirs' })
  expect(result.changes.map(({ path }) => path.join('/'))).toEqual(['config/old', 'description'])
  expect(replaced(result)).toEqual([])
})

test('an item that the other person has added or removed survives an edit of the same list', () => {
  const edited = { ...ask, when: 'b' }
  const result = mergeChanges({ rules: [ask, allow] }, { rules: [edited, allow] }, { rules: [ask, deny] })

  expect(result.merged).toEqual({ rules: [edited, deny] })
  expect(result.changes).toEqual([{ path: ['rules'], before: [allow], after: [deny], isList: true, isReplaced: false }])
})

test('a change that a save would undo is marked', () => {
  const base = { text: 'a', rules: [ask], args: [1, 2], config: { url: 'a' } }
  const mine = { text: 'b', rules: [{ ...ask, when: 'b' }], args: [1, 2, 3] }
  const result = mergeChanges(base, mine, {
    text: 'c',
    rules: [{ ...ask, when: 'c' }],
    args: [1, 2, 4],
    config: { url: 'c' },
  })

  expect(result.merged).toEqual(mine)
  expect(replaced(result)).toEqual(['text', 'rules', 'args', 'config'])
})

test('a new deny rule survives although both have changed another rule', () => {
  const [own, theirs] = [
    { ...ask, when: 'b' },
    { ...ask, when: 'c' },
  ]
  const result = mergeChanges([ask], [own], [deny, theirs])

  expect(result.merged).toEqual([deny, own])
  expect(result.changes.map(({ after, isReplaced }) => [after, isReplaced])).toEqual([
    [[deny], false],
    [[theirs], true],
  ])
  expect(mergeChanges([ask, allow], [ask], [ask, deny]).merged).toEqual([ask, deny])
})

test('a rule that has only taken the number of an edited one survives', () => {
  const first = { id: 'rule-1', effect: 'deny' }
  const { merged } = mergeChanges(
    [{ id: 'rule-1', effect: 'ask' }],
    [{ id: 'rule-1', effect: 'allow' }],
    [first, { id: 'rule-2', effect: 'ask' }],
  )

  expect(merged).toContainEqual(first)
})

test.each([
  ['an edit stays in its place', 'ab', 'abd', 'cb', 'cbd'],
  ['a new first item stays first', 'ab', 'abd', 'cab', 'cabd'],
  ['their order is kept', 'ab', 'abd', 'cba', 'cbad'],
  ['the own order is kept', 'ab', 'ba', 'abc', 'bac'],
  ['an item that both have added is there once', 'a', 'abc', 'ab', 'abc'],
  ['a moved item can be removed', 'abc', 'ab', 'cab', 'ab'],
])('%s', (_, base, mine, theirs, expected) => {
  const result = mergeChanges([...base], [...mine], [...theirs])

  expect(result.merged).toEqual([...expected])
  expect(replaced(result)).toEqual([])
})

test('two different orders are a conflict', () => {
  expect(replaced(mergeChanges([1, 2, 3], [2, 1, 3], [1, 3, 2]))).toEqual(['order'])
})

test('the same change by both is no conflict', () => {
  expect(replaced(mergeChanges({ rules: [ask] }, { rules: [deny] }, { rules: [deny] }))).toEqual([])
})
