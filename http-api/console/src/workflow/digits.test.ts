import { describe, expect, test } from 'vitest'
import type { Scalar } from 'yaml'
import { parseNumber } from '../api/exactJson'
import { changes } from './changes'
import { expression, rows } from './condition'
import { insert, put, rewrite } from './edit'
import { source } from './scalar'
import { apply } from './text'
import { read } from './tree'

const PAY = ['do', 0, 'pay']
const definition = (fields: string) => `do: [{ pay: { set: { ${fields} } } }]\n`

describe.each(['9007199254740993123', '0.1234567890123456789', '100.10'])('the number %s', (digits) => {
  const text = definition('a: 1')
  const written = definition(`a: ${digits}`)

  test('is shown as it is written', () => {
    expect(source(written, read(written).document.getIn([...PAY, 'set', 'a'], true) as Scalar)).toBe(digits)
  })

  test('is written as it is typed', () => {
    expect(apply(text, put(read(text), PAY, ['set', 'a'], parseNumber(digits)!))).toBe(written)
    expect(apply(text, rewrite(read(text), PAY, ['set', 'a'], digits))).toBe(written)
    expect(apply(text, rewrite(read(text), PAY, ['set', 'b'], `c:\n  - ${digits}`))).toBe(
      definition(`a: 1, b: { c: [${digits}] }`),
    )
  })

  test('stays in a step that is rewritten on one line', () => {
    const added = insert(read(text), { list: ['do'], index: 1 }, `- note:\n    set:\n      a: ${digits}`)
    expect(apply(text, added)).toContain(`{ a: ${digits} }`)
  })

  test('stays in a condition that is rewritten', () => {
    const condition = `\${ .account == ${digits} and .amount > 5 }`
    expect(expression(rows(condition)!)).toBe(condition)
  })
})

test('a change of the last digit is listed before publishing', () => {
  const before = definition('a: 9007199254740993123')
  expect(changes(before, definition('a: 9007199254740993124'))).toEqual(['Changed Pay'])
  expect(changes(before, before)).toEqual([])
})
