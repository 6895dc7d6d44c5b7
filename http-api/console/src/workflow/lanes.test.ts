import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { check } from './check'
import { expression, rows } from './condition'
import { diff, hunks } from './diff'
import { addStep, deleteStep, lanesOf, moveStep } from './lanes'
import { apply } from './text'
import { read } from './tree'
import { duration, heading } from './names'
import { condition, describeStep } from './describe'

const text = readFileSync(new URL('./invoice.yaml', import.meta.url), 'utf8')
const workflow = read(text)
const main = workflow.main!
const at = main.blocks.findIndex(({ name }) => name === 'howMuch')
const path = (name: string, of = workflow) => ['do', of.main!.blocks.findIndex((block) => block.name === name), name]

function columns(of: string): Record<string, string[]> | null {
  const list = read(of).main!
  const found = lanesOf(list, list.blocks.findIndex(({ name }) => name === 'howMuch'))
  return found && Object.fromEntries(found.lanes.map(({ key, from, to }) => [key, list.blocks.slice(from, to).map(({ name }) => name)]))
}

it('finds branches when the cases rejoin', () => {
  expect(columns(text)).toEqual({ small: ['noteSmall'], usual: ['askBuyer'], large: ['askTreasurer', 'coolOff'] })
  expect(main.blocks[lanesOf(main, at)!.meet]!.name).toBe('pay')
})

it('finds no branches when a case jumps elsewhere', () => {
  expect(columns(text.replace('then: pay', 'then: bookLines'))).toBeNull()
  expect(columns(text.replace('then: pay', 'then: end'))).toBeNull()
})

it('keeps branches intact when steps are added, deleted and moved', () => {
  const lane = (key: string, index: number) => ({ list: ['do'], index, lane: { at, key } })
  const pause = '- pause:\n    wait: { hours: 1 }'
  const added = apply(text, addStep(workflow, lane('small', at + 2), pause, 'pause'))
  expect(columns(added)).toEqual({ small: ['noteSmall', 'pause'], usual: ['askBuyer'], large: ['askTreasurer', 'coolOff'] })
  expect(columns(apply(added, deleteStep(read(added), path('pause', read(added)))))).toEqual(columns(text))

  const first = apply(text, addStep(workflow, lane('usual', at + 2), pause, 'pause'))
  expect(columns(first)).toEqual({ small: ['noteSmall'], usual: ['pause', 'askBuyer'], large: ['askTreasurer', 'coolOff'] })

  const emptied = apply(text, deleteStep(workflow, path('noteSmall')))
  expect(columns(emptied)).toEqual({ small: [], usual: ['askBuyer'], large: ['askTreasurer', 'coolOff'] })
  const filled = apply(emptied, addStep(read(emptied), { list: ['do'], index: at + 1, lane: { at, key: 'small' } }, pause, 'pause'))
  expect(columns(filled)).toEqual({ small: ['pause'], usual: ['askBuyer'], large: ['askTreasurer', 'coolOff'] })

  const moved = apply(text, moveStep(workflow, path('coolOff'), lane('small', at + 1)))
  expect(columns(moved)).toEqual({ small: ['coolOff', 'noteSmall'], usual: ['askBuyer'], large: ['askTreasurer'] })
  expect(moved).toContain('# time to think twice')
  for (const changed of [added, first, emptied, filled, moved]) expect(check(changed)).toEqual([])
})

it('parses simple conditions and leaves others as expressions', () => {
  const given = '${ $context.invoice.total < 10000 and $context.order.matches == true }'
  expect(condition(given)).toBe('invoice total is less than 10,000 and order matches')
  expect(expression(rows(given)!, given)).toBe(given)
  expect(rows('.a == "x and y"')).toEqual({ join: 'and', rows: [{ left: '.a', is: '==', right: 'x and y' }] })
  for (const formula of ['.a | length > 3', '.a == 1 and .b == 2 or .c == 3', '(.rows[0].x // "unknown") != "public"']) expect(rows(formula)).toBeNull()
})

it('describes a step in words', () => {
  expect(main.blocks.map(describeStep)).toEqual([
    'Call the agent bookkeeper', 'In parallel', 'Branch on a condition', 'Set decided by and reason', 'Request approval from anyone with the role buyer', 'Request approval from anyone with the role treasurer',
    'Wait 4 hours', 'Call bank.transfer', 'For each line in invoice lines', 'Wait until bank.transfer.settled arrives'])
  expect(heading('checkSupplier')).toBe('Check supplier')
  expect(duration('PT24H')).toBe('24 hours')
})

it('reports a missing target', () => {
  expect(check(text)).toEqual([])
  expect(check(text.replaceAll('then: pay', 'then: pai'))[0]!.message).toBe('Note small continues with pai, which is not in the same list.')
})

it('shows changed lines with a little context', () => {
  const lines = hunks(diff(text, text.replace('hours: 4', 'hours: 8')))
  expect(lines.filter((line) => line && line.sign !== ' ').map((line) => line!.sign + line!.text.trim())).toEqual(['-wait: { hours: 4 }   # time to think twice', '+wait: { hours: 8 }   # time to think twice'])
  expect(lines.length).toBeLessThan(10)
})
