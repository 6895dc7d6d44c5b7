import { expect, test } from 'vitest'
import { clear, EditError, put, rewrite } from './edit'
import { record, TYPING, undo } from './history'
import { HistoryStore } from './historyStore'

const TEXT = `do:
  - pay:
      call: tool
      with:
        tool: pay
        approval:
          approvers: [role:finance]
`
const EDITED = `${TEXT}          editable: [amount]\n`
const PAY = ['do', 0, 'pay']
const EDITABLE = ['with', 'approval', 'editable']

test('a value that is reported three times is written once, as one undo step', () => {
  const store = new HistoryStore(TEXT)
  for (let i = 0; i < 3; i++) store.edit('Changed Pay', (now) => rewrite(now, PAY, EDITABLE, '[amount]'))
  expect(store.current().text).toBe(EDITED)
  store.update(undo)
  expect(store.current().text).toBe(TEXT)
})

test('a removal that is reported twice leaves the rest of the approval', () => {
  const store = new HistoryStore(EDITED)
  for (let i = 0; i < 2; i++) store.edit('Changed Pay', (now) => clear(now, PAY, EDITABLE))
  expect(store.current().text).toBe(TEXT)
})

test('an edit sees the edit of another field', () => {
  const store = new HistoryStore(TEXT)
  store.edit('Changed Pay', (now) => put(now, PAY, ['with', 'tool'], 'refund'))
  store.edit('Changed Pay', (now) => rewrite(now, PAY, EDITABLE, '[amount]'))
  expect(store.current().text).toBe(EDITED.replace('tool: pay', 'tool: refund'))
})

test('an edit neither makes the YAML invalid nor changes invalid YAML', () => {
  const duplicate = [{ from: 0, to: 0, insert: 'do: []\n' }]
  const store = new HistoryStore(TEXT)
  expect(() => store.edit('Changed Pay', () => duplicate)).toThrow(EditError)
  expect(store.current().text).toBe(TEXT)
  store.update((history) => record(history, duplicate, TYPING))
  expect(() => store.edit('Changed Pay', () => [])).toThrow('Correct it in the YAML tab first.')
})
