import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { isScalar, parse } from 'yaml'
import { changes } from './changes'
import { iso, time } from './duration'
import { addCase, removeCase } from './cases'
import { clear, partsSource, put, rewrite } from './edit'
import { fieldsOf, nodeAt } from './fields'
import { casesOf, lanesOf } from './lanes'
import { merge, merged } from './merge'
import { apply, type Changes } from './text'
import { blockAt, every, read, type Workflow } from './tree'

const text = readFileSync(new URL('./invoice.yaml', import.meta.url), 'utf8')
const workflow = read(text)
const named = (name: string, of = workflow) => [...every(of.main)].find((block) => block.name === name)!
const edit = (change: (now: Workflow) => Changes, of = text) => apply(of, change(read(of)))
const task = (of: string, name: string) => named(name, read(of)).task!.toJSON() as Record<string, unknown>

it('shows every value of a step in its form', () => {
  for (const block of every(workflow.main)) {
    const shown = fieldsOf(block).map(({ keys }) => keys.join('.'))
    const left = leaves(block.task!.toJSON()).filter((leaf) => !/^(call|then|switch|do|try|catch\.do|fork\.branches)\b/.test(leaf))
    for (const leaf of left) expect(shown.some((field) => leaf === field || leaf.startsWith(`${field}.`)), `${block.name}: ${leaf} in ${shown.join(' ')}`).toBe(true)
  }
})

it('rewrites a structured field and nothing else', () => {
  const { path } = named('askTreasurer')
  const changed = edit((now) => rewrite(now, path, ['with', 'details'], 'invoice: ${ $context.invoice }\nlines: [1, 2]'))
  expect(task(changed, 'askTreasurer').with).toMatchObject({ details: { invoice: '${ $context.invoice }', lines: [1, 2] } })
  expect(edit((now) => clear(now, path, ['with', 'details']), changed)).toBe(text)
  const people = edit((now) => rewrite(now, path, ['with', 'approvers'], "['role:treasurer', 'user:mira']"))
  expect(task(people, 'askTreasurer').with).toMatchObject({ approvers: ['role:treasurer', 'user:mira'] })
  expect(() => edit((now) => rewrite(now, path, ['with', 'details'], 'a: [1'))).toThrow('Invalid YAML')
})

it('preserves the bytes of an unchanged structured field', () => {
  for (const block of every(workflow.main)) for (const { keys } of fieldsOf(block)) {
    const node = nodeAt(block, keys)
    if (!node || isScalar(node)) continue
    const old = partsSource(text, node)
    expect(edit((now) => rewrite(now, block.path, keys, old))).toBe(text)
    const other = edit((now) => rewrite(now, block.path, keys, 'some: thing\nand: more'))
    expect(task(other, block.name)).toMatchObject(keys.reduceRight<unknown>((inner, key) => ({ [key]: inner }), { some: 'thing', and: 'more' }) as object)
  }
})

it('removes a parent together with its last field', () => {
  const { path } = named('pay')
  const longer = edit((now) => put(now, path, ['timeout', 'after'], 'PT5M'))
  expect(task(longer, 'pay').timeout).toEqual({ after: 'PT5M' })
  expect(edit((now) => clear(now, path, ['timeout', 'after']), longer)).toBe(text)
})

it('adds and removes a switch case', () => {
  const { path } = named('howMuch')
  const wider = edit((now) => addCase(now, path, 'tiny', '${ .total < 5 }', 'pay'))
  expect(casesOf(named('howMuch', read(wider))).map(({ key }) => key)).toEqual(['small', 'usual', 'tiny', 'large'])
  expect(lanesOf(read(wider).main!, path.at(-2) as number)!.lanes).toHaveLength(4)
  expect(edit((now) => removeCase(now, path, 2), wider)).toBe(text)
})

it('edits top-level fields', () => {
  const next = edit((now) => put(now, [], ['document', 'version'], '3.0.0'))
  expect((parse(next) as { document: { version: string } }).document.version).toBe('3.0.0')
  expect(blockAt(read(next), ['do', 0, 'readInvoice'])).not.toBeNull()
})

it('parses both duration formats', () => {
  expect([time('PT48H'), time({ days: 2 }), time('P2D')].map((one) => one && iso(one))).toEqual(['PT48H', 'P2D', 'P2D'])
  for (const other of ['PT1H30M', '${ .wait }', { hours: 1, minutes: 2 }, undefined]) expect(time(other)).toBeNull()
})

it('describes the changes between two versions', () => {
  expect(changes(text, text.replace('hours: 4', 'hours: 8').replace('- pay:', '- payNow:').replaceAll('then: pay', 'then: payNow'))).toEqual(
    ['Changed Note small', 'Changed Ask buyer', 'Changed Cool off', 'Renamed Pay to Pay now'])
  expect(changes(text, text)).toEqual([])
})

it('merges separate edits and reports conflicts', () => {
  const mine = text.replace('hours: 4', 'hours: 8')
  const theirs = text.replace('bank.transfer\n', 'bank.pay\n')
  expect(merged(merge(text, mine, theirs), [])).toBe(mine.replace('bank.transfer\n', 'bank.pay\n'))
  const pieces = merge(text, mine, text.replace('hours: 4', 'hours: 6'))
  expect(pieces.filter((piece) => 'mine' in piece)).toHaveLength(1)
  expect(merged(pieces, ['mine'])).toBe(mine)
  expect(merged(pieces, ['theirs'])).toBe(text.replace('hours: 4', 'hours: 6'))
  expect(merged(merge(text, mine, mine), [])).toBe(mine)
})

function leaves(node: unknown, at = ''): string[] {
  if (typeof node !== 'object' || node === null || Array.isArray(node)) return [at]
  return Object.entries(node).flatMap(([key, inner]) => leaves(inner, at ? `${at}.${key}` : key))
}
