import { expect, it } from 'vitest'
import { resolveTools } from './toolNames'

it('replaces a pattern with its tools, and names the entries that match none', () => {
  expect(resolveTools(['shop.refund', 'shop.*', 'jira.*', 'shop.refnd', 'crew.desk', 'crew.gone', 'crew.*'], ['shop.refund', 'shop.notify', 'shopping'], ['desk']))
    .toEqual({ tools: ['shop.refund', 'shop.notify', 'crew.desk'], unmatched: ['jira.*', 'shop.refnd', 'crew.gone', 'crew.*'] })
})

it('calls no entry unmatched if the lists cannot be read', () => {
  expect(resolveTools(['shop.*', 'crew.desk'], undefined, undefined)).toEqual({ tools: ['shop.*', 'crew.desk'], unmatched: [] })
})
