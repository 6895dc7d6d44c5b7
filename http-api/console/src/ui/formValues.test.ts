import { expect, test } from 'vitest'
import { toIdentifier } from './formValues'

test('ordinary words become a name, and a valid name stays as it is', () => {
  const typed = [' Order helper ', 'Ann’s Büro (EU)', 'Triage_v2.1', '注文', '?']
  expect(typed.map(toIdentifier)).toEqual(['order-helper', 'anns-buro-eu', 'Triage_v2.1', '注文', '?'])
})
