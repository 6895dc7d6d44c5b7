import { expect, test } from 'vitest'
import { placeRefusal } from './refusal'

const LABELS = new Map([
  ['amount', 'Amount'],
  ['a/b', 'Address'],
])
const SENT = { amount: 5000, 'a/b': { zip: 'x' }, order: 1 }
const AMOUNT = { pointer: '/arguments/amount', message: 'must have a maximum value of 1000' }
const ZIP = { pointer: '/arguments/a~1b/zip', message: 'string found, integer expected' }

const place = (errors: (typeof AMOUNT)[], edits = {}) => {
  const { fields, summary } = placeRefusal({ title: '', detail: 'No.', errors }, SENT, { ...SENT, ...edits }, LABELS)
  return { ...Object.fromEntries(fields), summary }
}

test('each error is shown at its field until that field is corrected', () => {
  const zip = 'Address/zip: string found, integer expected.'
  expect(place([AMOUNT, ZIP])).toEqual({
    amount: 'The field “Amount” must have a maximum value of 1000.',
    'a/b': zip,
    summary: 'No.',
  })
  expect(place([AMOUNT, ZIP], { amount: 50 })).toEqual({ 'a/b': zip, summary: 'No.' })
  expect(place([AMOUNT, ZIP], { amount: 50, 'a/b': { zip: 1 } })).toEqual({})
})

test('an error without a control is shown in the summary until any value changes', () => {
  const errors = [
    { pointer: '/arguments/order', message: 'cannot be changed' },
    { pointer: '/arguments', message: "required property 'to' not found" },
  ]
  expect(place(errors)).toEqual({
    summary: "No. The field “Order” cannot be changed. Data: required property 'to' not found.",
  })
  expect(place([])).toEqual({ summary: 'No.' })
  expect(place(errors, { amount: 50 })).toEqual({})
})
