import { expect, it } from 'vitest'
import type { Schemas } from '../api/gateway'
import { guardrailDraft, withDetector } from '../guardrails/detectors'
import { describeSources } from '../knowledge/sources'
import { definitionOf, isAbout, withValue } from './draft'

it('changes one field and keeps those that the form does not know', () => {
  const stored = {
    name: 'a',
    version: '2',
    model: 'x/y',
    future: { a: 1 },
    limits: { hops: 3, tokens: 5 },
    people: [{ extra: true }, {}],
  }
  const draft = withValue(
    withValue(definitionOf(stored), '/limits/tokens', undefined),
    '/people/0/principal',
    'user:ada',
  )
  expect(draft).toEqual({
    model: 'x/y',
    future: { a: 1 },
    limits: { hops: 3 },
    people: [{ extra: true, principal: 'user:ada' }, {}],
  })
  expect(stored.limits.tokens).toBe(5)
})

it('removes an object with its last field, but never an item of a list', () => {
  expect(withValue({ reveal: { tools: ['a'] } }, '/reveal/tools', undefined)).toEqual({})
  expect(withValue({ people: [{ address: 'a' }] }, '/people/0/address', undefined)).toEqual({ people: [{}] })
  expect(withValue({}, '/modelOptions/temperature', 0)).toEqual({ modelOptions: { temperature: 0 } })
})

it('assigns an error to its own field only', () => {
  expect(['/checks/1', '/checks/1/on', '/checks/10'].map((pointer) => isAbout({ pointer }, '/checks/1'))).toEqual([
    true,
    true,
    false,
  ])
})

it('sends the options of a stored check as its fields, and drops them with their detector', () => {
  const check = { detector: 'words', on: ['input'], action: 'flag' }
  const stored = { name: 'a', checks: [{ ...check, options: { any: ['x'] } }] } as unknown as Schemas['Guardrail']
  expect(guardrailDraft(stored)).toEqual({ checks: [{ ...check, any: ['x'] }] })
  expect(withDetector({ ...check, any: ['x'] }, 'card')).toEqual({ ...check, detector: 'card' })
})

it('describes the sources of a knowledge base in words', () => {
  expect([{}, { urls: ['a'], folders: ['b', 'c'], every: 'PT1H' }].map(describeSources)).toEqual([
    'Uploads only',
    '1 URL and 2 folders, read every hour',
  ])
})
