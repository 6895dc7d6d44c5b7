import { expect, test } from 'vitest'
import { inheritedApproval } from './inheritedApproval'

test('a new destructive tool inherits approvers only if all write tools have them', () => {
  const wipe = { id: 'wipe', risk: 'destructive' } as const
  const operations = [{ id: 'refund', risk: 'write' } as const, { id: 'comment', risk: 'write' } as const, wipe]
  const tools = { refund: { approvers: ['role:finance'] } }
  expect(inheritedApproval({ operations: ['refund'], tools }, operations, wipe)?.approvers).toEqual(['role:finance'])
  expect(inheritedApproval({ operations: ['refund', 'comment'], tools }, operations, wipe)).toBeUndefined()
})
