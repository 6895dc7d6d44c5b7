import { expect, it } from 'vitest'
import { about } from './runs'

it('shows a short run ID in full and only the end of a long one', () => {
  expect(about({ id: 'refund-1003', labels: {} })).toBe('Run refund-1003')
  expect(about({ id: '0198c5f2-7b1e-7c3a-9d40-52e6cb9a2285', labels: {} })).toBe('Run …cb9a2285')
})
