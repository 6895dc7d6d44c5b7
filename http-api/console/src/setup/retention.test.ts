import { expect, test } from 'vitest'
import { describeRetention } from './retention'

const backlog = { count: 0, more: false, overdueSeconds: 0 }

test('the text says that nothing is deleted only if the settings delete nothing either', () => {
  expect(describeRetention({ configured: {}, backlog })).toContain('Nothing is deleted')
  expect(describeRetention({ modelCalls: 'forever', configured: { faulted: 'P1D' }, backlog })).toMatch(/delete faulted calls after 1 day. No expired call/)
})

test('a backlog that was not counted to its end is a lower bound', () => {
  expect(describeRetention({ modelCalls: 'P30D', configured: {}, backlog: { ...backlog, count: 100_000, more: true } }))
    .toBe('Model calls are kept for 30 days. The gateway has yet to delete at least 100,000 expired calls.')
})
