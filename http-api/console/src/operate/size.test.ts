import { expect, test } from 'vitest'
import { growthInWords } from './size'

test('growth has a sign and the unit that fits', () => {
  expect([undefined, 0, -2_500_000, 15.8e9, 5.8e12].map(growthInWords)).toEqual([
    'Not known yet',
    '+0.0 MB a day',
    '−2.5 MB a day',
    '+15.8 GB a day',
    '+5.8 TB a day',
  ])
})
