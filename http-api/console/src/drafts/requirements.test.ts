import { expect, it } from 'vitest'
import { nextRequirement, subjectFor } from './requirements'

const billing = { kind: 'agent', name: 'billing' } as const
const own = { ...billing, suite: 'refunds', minPassRate: 1, minRepeats: 1, met: true }
const crew = { ...own, kind: 'crew' as const, met: false }

it('runs the live crew with the draft of its member, even if both have the same name', () => {
  expect(subjectFor(billing, crew)).toEqual({ kind: 'crew', name: 'billing', version: 'live', member: 'agent/billing' })
  expect(subjectFor(billing, own)).toEqual({ kind: 'agent', name: 'billing', version: 'draft' })
})

it('proposes a requirement that is not met before one that is', () => {
  expect([nextRequirement([own, crew]), nextRequirement([own]), nextRequirement([])]).toEqual([crew, own, undefined])
})
