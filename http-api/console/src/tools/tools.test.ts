import { expect, test } from 'vitest'
import { definitionFrom, draftOf } from './mcpDraft'
import { findTools, type Tool } from './toolSources'
import { withUrlArguments } from './urlArguments'

const tool = (name: string, risk: string, description = '') => ({ name, risk, description, kind: 'http', config: {} }) as Tool

test('a search needs every word, and equal risks are sorted by name', () => {
  const tools = [tool('b', 'read', 'Finds an order'), tool('c', 'destructive', 'Deletes an order'), tool('a', 'read', 'Finds a user')]
  expect(findTools(tools, 'ORDER finds', 'name').map(({ name }) => name)).toEqual(['b'])
  expect(findTools(tools, '', 'risk').map(({ name }) => name)).toEqual(['c', 'a', 'b'])
})

test('editing an MCP server keeps its approvers and its credential', () => {
  const stored = { transport: 'http', url: 'https://a.example', authentication: { oauth2: { use: 'crm' } }, tls: { use: 'client' }, tools: { pay: { approvers: ['role:boss'] } } }
  expect(definitionFrom({ ...draftOf(stored as never), description: 'New' }, stored as never)).toMatchObject({ ...stored, description: 'New' })
})

test('a credential that is half filled in is an error', () => {
  expect(() => definitionFrom({ ...draftOf(), scheme: 'bearer' })).toThrow('Choose a secret')
  expect(() => definitionFrom({ ...draftOf(), secrets: [['X-Key', '']] })).toThrow('X-Key')
})

test('only a placeholder that is new in the URL becomes a required argument', () => {
  const schema = { type: 'object', properties: { id: { type: 'integer' }, page: { type: 'integer' } } }
  expect(withUrlArguments(schema, '/v2/{id}', '/v1/{id}')).toBe(schema)
  expect(withUrlArguments(schema, '/{shop}/{id}/{page}', '/{id}'))
    .toEqual({ type: 'object', required: ['shop', 'page'], properties: { ...schema.properties, shop: { type: 'string' } } })
})
