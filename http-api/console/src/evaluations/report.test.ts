import { expect, test } from 'vitest'
import { exactPercent, parsePassRate, percent } from './report'

test('one failure among many trials is not rounded away', () => {
  expect([0, 0.001, 0.5, 0.999, 1].map(percent)).toEqual(['0%', '1%', '50%', '99%', '100%'])
})

test('a required pass rate survives its form', () => {
  for (const rate of [0.57, 0.995, 0.07, 1]) expect(parsePassRate(exactPercent(rate))).toBe(rate)
  expect(parsePassRate('90 %')).toBe(0.9)
  expect(() => parsePassRate('0')).toThrow('above 0')
})
