import { expect, it } from 'vitest'
import { selectStatus } from './statusFilter'

it('includes standalone calls among the runs that need a person', () => {
  expect(selectStatus({}, { status: 'suspended' })).toEqual({ status: 'suspended', hidden: 'true' })
  expect(selectStatus({}, { status: 'waiting', waitingFor: 'approval' })).toEqual({ waitingFor: 'approval', hidden: 'true' })
})

it('includes standalone calls among other runs only if the user asked for them', () => {
  expect(selectStatus({ status: 'suspended', hidden: 'true' }, { status: 'faulted' })).toEqual({ status: 'faulted' })
  expect(selectStatus({ hidden: 'true' }, { status: 'faulted' })).toEqual({ status: 'faulted', hidden: 'true' })
})
