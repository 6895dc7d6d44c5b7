import { expect, test } from 'vitest'
import { formatExactJson, parseExactJson, parseNumber, parseVerbatimJson } from './exactJson'

test.each(['1234567890123456103', '-0.1234567890123456789', '12345678.123456789012', '1e400', '200.5'])(
  '%s keeps every digit',
  (digits) => {
    const json = `{"n":[${digits}],"text":"\\" ${digits}"}`
    expect(formatExactJson(parseExactJson(json))).toBe(json)
    expect(formatExactJson(parseNumber(digits))).toBe(digits)
  },
)

test.each(['12.50', '100.10', '-5.0', '0.00', '0.0000001', '9007199254740993123'])(
  '%s stays as a person wrote it',
  (digits) => {
    const json = `{"n":[${digits},2,2.5],"text":"${digits}"}`
    expect(formatExactJson(parseVerbatimJson(json))).toBe(json)
    expect(formatExactJson(parseNumber(digits))).toBe(digits)
  },
)

test('a number that fits stays an ordinary number', () => {
  expect(parseExactJson('[0.30000000000000004, 1.500000000000000000, 1.0E-4]')).toEqual([0.1 + 0.2, 1.5, 0.0001])
  expect([' 007 ', '-.5', '+5', '5.'].map(parseNumber)).toEqual([7, -0.5, 5, 5])
})

test.each(['200,50', '0x10', '1 000', '+-5', '1.2.', ''])('"%s" is no number', (text) =>
  expect(parseNumber(text)).toBeUndefined(),
)
