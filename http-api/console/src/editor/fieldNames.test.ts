import { expect, test } from 'vitest'
import { fieldNames } from './fieldNames'

const { show, parse } = fieldNames([
  { path: '$workflow.input.orderId', group: 'Input', name: 'order id' },
  { path: '$context.draft.message', alias: '.message', group: 'Draft', name: 'message' },
  { path: '$context.sum.total', group: 'Sum', name: 'total' },
  { path: '$context.sum2.total', group: 'Sum', name: 'total' },
])

test.each([
  ['Refund ${ $workflow.input.orderId }?', 'Refund ‹Input: order id›?'],
  ['${ $context.sum.total } of ${ $context.sum2.total }', '‹$context.sum.total› of ‹$context.sum2.total›'],
  ['${ .total * 2 } ${ .other } ‹quoted›', '${ .total * 2 } ${ .other } ‹quoted›'],
])('%s is shown by name and saved unchanged', (source, shown) => {
  expect(show(source)).toBe(shown)
  expect(parse(shown)).toBe(source)
})

test('a read by position shows its step, and names it once the text is edited', () => {
  expect(show('${ .message }')).toBe('‹Draft: message›')
  expect(parse('‹Draft: message›!')).toBe('${ $context.draft.message }!')
})
