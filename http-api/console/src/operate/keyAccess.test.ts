import { expect, test } from 'vitest'
import { describeKeyAccess, describeMemberDefaultLoss, describeModels } from './keyAccess'

const notice = 'The default role member applies, which allows everything except administration.'

test('a key with scopes is not described as allowed to do everything', () => {
  expect(describeKeyAccess({ memberDefault: true, notice, scopes: [{ namespace: 'hr', permission: 'run:read' }] })).toEqual(['Limited to the scopes run:read in hr', 'Member by default, within these scopes'])
  expect(describeKeyAccess({ memberDefault: true, notice, scopes: [] })).toEqual(['No permissions, because its list of scopes is empty'])
})

test('an undefined role is shown together with the default role', () => {
  expect(describeKeyAccess({ memberDefault: true, notice: `The role 'ops' is not defined. ${notice}` })).toEqual(['Member by default: everything except administration', "The role 'ops' is not defined."])
})

test('names the keys that lose permissions with the member default', () => {
  expect(describeMemberDefaultLoss([{ principal: 'service:reader', memberDefault: true }, { principal: 'service:billing', memberDefault: false }])).toMatch(/This affects keys of service:reader\.$/)
  expect(describeMemberDefaultLoss([])).not.toContain('This affects')
})

test('a key is shown with the models of its own roles', () => {
  const roles = [{ name: 'a', permissions: ['model:local/llama:8b:call', 'run:read'] }, { name: 'b', permissions: ['model:route/fast:call'] }]
  expect(describeModels({ roles: ['a'] }, roles)).toEqual(['Grants the models local/llama:8b'])
  expect(describeModels({ roles: ['c'] }, roles)).toEqual([])
})
