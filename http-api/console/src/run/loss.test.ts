import { expect, test } from 'vitest'
import { describeLoss, mayListAffectedRuns } from './loss'

test('a failover is told apart from the outage of a data source', () => {
  expect(describeLoss({ state: 'stuck', causes: [{ kind: 'lostDatabase', seq: 0, why: 'Rows were lost.' }] })).toBe('Rows were lost.')
  expect(describeLoss({ state: 'stuck', causes: [{ kind: 'lostDatabase', seq: 7, why: 'The data source is down.' }] })).toBeUndefined()
  expect(describeLoss({ state: 'stuck', causes: [{ kind: 'suspended', seq: 0, why: 'It was paused.' }] })).toBeUndefined()
  expect(describeLoss(undefined)).toBeUndefined()
})

test.each([
  ['*', 'admin:*', true], ['*', 'admin:*:read', true], ['*', 'admin:affected-run:read', true],
  ['*', '*', false], ['*', 'admin:key:*', false], ['*', 'admin:affected.run:read', false], ['billing', 'admin:*', false],
])('in namespace %s, %s allows listing affected runs: %s', (namespace, permission, allowed) => {
  expect(mayListAffectedRuns([{ namespace, permission }])).toBe(allowed)
})
