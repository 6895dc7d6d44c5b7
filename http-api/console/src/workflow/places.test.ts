import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { check } from './check'
import { EditError } from './edit'
import { addStep, beside, deleteStep, lanesOf, moveStep, thenOf, type Spot } from './lanes'
import { apply, type Changes } from './text'
import { every, listAt, read, type Block, type List, type Workflow } from './tree'

/*
 * What is dropped somewhere is there, and nothing else has changed its place: every step of a workflow goes to every
 * place that is drawn, and the drawing afterwards is the one before with just that step elsewhere.
 */
const text = readFileSync(new URL('./invoice.yaml', import.meta.url), 'utf8')
const TEXTS = {
  'columns that meet at a step': text,
  'columns that meet at the end': text.slice(0, text.indexOf('  - pay:')).replaceAll('then: pay', 'then: end'),
  'a column without steps': text.replace('then: noteSmall', 'then: pay').replace(/ {2}- noteSmall:[^]*?then: pay\n\n/, ''),
  'a jump beside the columns': text.replace('wait: { hours: 4 }', 'wait: { hours: 5 }').replace(/( {2}- confirmation:\n)/, '  - again:\n      if: .more\n      set: { again: true }\n      then: readInvoice\n\n$1'),
  'columns without any steps': 'do:\n  - a: { set: { x: 1 } }\n  - way:\n      switch:\n        - much: { when: .x > 1, then: continue }\n        - other: { then: continue }\n  - b: { set: { x: 2 } }\n',
}

/** Describes the diagram as text, with `*` for an insertion point, nested lists, and branches by case. */
type Drawn = (string | [string, Record<string, Drawn>])[]

function draw(list: List, mark?: Spot, from = 0, to = list.blocks.length, lane?: Spot['lane'], found: Spot[] = []): Drawn {
  const drawn: Drawn = []
  const place = (index: number) => {
    const spot: Spot = { list: list.path, index, ...(lane && { lane }) }
    found.push(spot)
    if (mark && JSON.stringify(mark) === JSON.stringify(spot)) drawn.push('*')
  }
  place(from)
  for (let i = from; i < to; i++) {
    const block = list.blocks[i]!
    const lanes = block.kind === 'switch' ? lanesOf(list, i) : null
    const inner = lanes ? lanes.lanes.map(({ key, from, to }) => [key, draw(list, mark, from, to, { at: i, key }, found)] as const)
      : block.lists.map((one) => [one.role, draw(one, mark, 0, one.blocks.length, undefined, found)] as const)
    // A jump is shown in the diagram. The `then` that ends a branch is only drawn as a line.
    const jump = lane && i === to - 1 ? null : thenOf(block)
    const name = jump ? `${block.name} ${jump}` : block.name
    drawn.push(inner.length > 0 ? [name, Object.fromEntries(inner)] : name)
    if (lanes) i = lanes.meet - 1
    place(i + 1)
  }
  return drawn
}

function places(list: List): Spot[] {
  const found: Spot[] = []
  draw(list, undefined, 0, list.blocks.length, undefined, found)
  return found
}

const nameOf = (one: Drawn[number]) => (typeof one === 'string' ? one : one[0]).split(' ')[0]!
const without = (drawn: Drawn, name: string): Drawn => drawn.filter((one) => nameOf(one) !== name)
  .map((one) => (typeof one === 'string' ? one : [one[0], Object.fromEntries(Object.entries(one[1]).map(([key, inner]) => [key, without(inner, name)]))]))
function pick(drawn: Drawn, name: string): Drawn[number] | null {
  for (const one of drawn) {
    if (nameOf(one) === name) return one
    for (const inner of typeof one === 'string' ? [] : Object.values(one[1])) {
      const found = pick(inner, name)
      if (found) return found
    }
  }
  return null
}
const filled = (drawn: Drawn, by: Drawn[number]): Drawn => drawn.map((one) => one === '*' ? by : typeof one === 'string' ? one : [one[0], Object.fromEntries(Object.entries(one[1]).map(([key, inner]) => [key, filled(inner, by)]))])

function tried(workflow: Workflow, edit: () => Changes): Workflow | null {
  try {
    return read(apply(workflow.text, edit()))
  } catch (refusal) {
    if (refusal instanceof EditError) return null
    throw refusal
  }
}

for (const [what, text] of Object.entries(TEXTS)) {
  const workflow = read(text)
  const main = workflow.main!
  const blocks: Block[] = [...every(main)]

  it(`adds a step at every position: ${what}`, () => {
    expect(check(text)).toEqual([])
    for (const spot of places(main)) {
      const longer = read(apply(text, addStep(workflow, spot, '- fresh:\n    wait: { hours: 1 }', 'fresh')))
      expect(draw(longer.main!), JSON.stringify(spot)).toEqual(filled(draw(main, spot), 'fresh'))
      expect(check(longer.text)).toEqual([])
      const path = [...every(longer.main)].find(({ name }) => name === 'fresh')!.path
      expect(draw(read(apply(longer.text, deleteStep(longer, path))).main!)).toEqual(draw(main))
    }
  })

  it(`moves every step to every position: ${what}`, () => {
    let moves = 0
    for (const { name, path } of blocks) for (const spot of places(main)) {
      const moved = tried(workflow, () => moveStep(workflow, path, spot))
      if (!moved) continue
      expect(draw(moved.main!), `${name} to ${JSON.stringify(spot)}\n${moved.text}`).toEqual(filled(without(draw(main, spot), name), pick(draw(main), name)!))
      // A jump whose target has moved away is reported and not redirected.
      expect(check(moved.text).filter(({ path }) => path?.at(-1) !== 'again')).toEqual([])
      moves++
    }
    expect(moves).toBeGreaterThan(blocks.length * places(main).length / 2)
  })

  it(`moves up and down past whole branches: ${what}`, () => {
    for (const { name, path } of blocks) for (const by of [-1, 1] as const) {
      const spot = beside(listAt(workflow, path.slice(0, -2))!, path.at(-2) as number, by)
      const moved = spot && tried(workflow, () => moveStep(workflow, path, spot))
      if (!moved) continue
      expect(draw(moved.main!), `${name} ${by}`).toEqual(filled(without(draw(main, spot), name), pick(draw(main), name)!))
      const now = [...every(moved.main)].find((block) => block.name === name)!.path
      const back = beside(listAt(moved, now.slice(0, -2))!, now.at(-2) as number, by < 0 ? 1 : -1)!
      expect(draw(read(apply(moved.text, moveStep(moved, now, back))).main!), `${name} ${by} and back`).toEqual(draw(main))
    }
  })
}

it('refuses to delete a switch whose branches contain steps', () => {
  const workflow = read(text)
  expect(() => deleteStep(workflow, [...every(workflow.main)].find(({ name }) => name === 'howMuch')!.path)).toThrow(EditError)
})
