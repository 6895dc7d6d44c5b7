import { expect, it } from 'vitest'
import { formatFieldError, formatWarning } from './fieldError'

it('completes a validation message that lacks its subject', () => {
  expect(formatFieldError('Roles', { pointer: '/roles', message: "holds 'biling', which is not defined" })).toBe("The field “Roles” holds 'biling', which is not defined.")
  expect(formatFieldError('Roles', { pointer: '/roles', message: 'A role is required.' })).toBe('A role is required.')
  expect(formatFieldError('Rules', { pointer: '/rules/0', message: 'must be an object' })).toBe('/rules/0: must be an object')
})

it('gives a warning its field as the subject', () => {
  expect(formatWarning({ pointer: '/tools/1', message: 'names an unknown tool' })).toBe('The field “tools” names an unknown tool.')
})
