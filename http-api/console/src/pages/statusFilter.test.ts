import { expect, it } from 'vitest'
import { selectStatus, showsTrials } from './statusFilter'

it('includes standalone calls among the runs that need a person', () => {
  expect(selectStatus({}, { status: 'suspended' })).toEqual({ status: 'suspended', hidden: 'true' })
  expect(selectStatus({}, { status: 'waiting', waitingFor: 'approval' })).toEqual({ waitingFor: 'approval', hidden: 'true' })
})

it('includes standalone calls among other runs only if the user asked for them', () => {
  expect(selectStatus({ status: 'suspended', hidden: 'true' }, { status: 'faulted' })).toEqual({ status: 'faulted' })
  expect(selectStatus({ hidden: 'true' }, { status: 'faulted' })).toEqual({ status: 'faulted', hidden: 'true' })
})

it('hides trials unless the user asks for them, searches or follows a count', () => {
  expect([{}, { status: 'completed' as const }, { q: 'eval', trials: 'false' }].map(showsTrials)).toEqual([false, false, false])
  expect([{ trials: 'true' }, { q: 'eval' }, { status: 'running' as const }].map(showsTrials)).toEqual([true, true, true])
})
