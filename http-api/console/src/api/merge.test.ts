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
  const base = { text: 'a', rules: [ask], order: [1, 2], config: { url: 'a' } }
  const mine = { text: 'b', rules: [{ ...ask, when: 'b' }], order: [1, 2, 3] }
  const result = mergeChanges(base, mine, {
    text: 'c',
    rules: [{ ...ask, when: 'c' }],
    order: [2, 1],
    config: { url: 'c' },
  })

  expect(result.merged).toEqual(mine)
  expect(replaced(result)).toEqual(['text', 'rules', 'order', 'config'])
})

test('the same change by both is no conflict', () => {
  expect(replaced(mergeChanges({ rules: [ask] }, { rules: [deny] }, { rules: [deny] }))).toEqual([])
})
