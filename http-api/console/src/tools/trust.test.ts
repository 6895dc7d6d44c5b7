import { expect, test } from 'vitest'
import { withTrust } from './trust'

test('only the chosen tools become trusted, and their other settings stay', () => {
  const rules = {
    orders: { confirm: true, taint: { sensitive: true } },
    mail: { taint: { trusted: true } },
    hidden: { taint: { trusted: true } },
  }
  expect(withTrust(rules, ['orders', 'mail', 'reviews'], ['orders'])).toEqual({
    orders: { confirm: true, taint: { sensitive: true, trusted: true } },
    mail: { taint: { trusted: false } },
    hidden: rules.hidden,
  })
})
