import { expect, test } from 'vitest'
import { fieldNames } from './fieldNames'

const { show, parse } = fieldNames(['$workflow.input.orderId', '.total', '$context.total'])

test.each([
  ['Refund ${ $workflow.input.orderId }?', 'Refund ‹order id›?'],
  ['${ .total } of ${ $context.total }', '‹.total› of ‹$context.total›'],
  ['${ .total * 2 } ${ .other } ‹quoted›', '${ .total * 2 } ${ .other } ‹quoted›'],
])('%s is shown by name and saved unchanged', (source, shown) => {
  expect(show(source)).toBe(shown)
  expect(parse(shown)).toBe(source)
})
