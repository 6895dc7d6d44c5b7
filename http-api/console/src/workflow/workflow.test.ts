import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { insert, move, put, EditError, remove, rename, thens } from './edit'
import { begin, record, redo, TYPING, undo } from './history'
import { source } from './scalar'
import { apply, invert, type Changes } from './text'
import { blockAt, every, listAt, read, type Block, type List, type Workflow } from './tree'

/** Colon-separated folders that contain workflows or conformance features. */
const FOLDERS = (process.env.WORKFLOWS ?? '../../examples').split(':')

const corpus = FOLDERS.flatMap(files).flatMap(documents)

/** Leaves out build output, in which other tests create and delete files meanwhile. */
function files(path: string): string[] {
  if (!statSync(path).isDirectory()) return [path]
  return readdirSync(path).filter((name) => !['target', 'node_modules'].includes(name)).flatMap((name) => files(join(path, name)))
}

function documents(file: string): [string, string][] {
  const text = /\.(ya?ml|feature)$/.test(file) ? readFileSync(file, 'utf8') : ''
  if (!file.endsWith('.feature')) return /^do:/m.test(text) ? [[file, text]] : []
  return [...text.matchAll(/definition:\s*\n\s*"""yaml\n([\s\S]*?)\n *"""/g)].map((found, i) => [`${file}#${i + 1}`, dedent(found[1]!)])
}

function dedent(text: string): string {
  const by = text.match(/^ */)![0].length
  return text.split('\n').map((line) => line.slice(by)).join('\n') + '\n'
}

const STEP = '- freshStep:\n    # a word about it\n    wait:\n      hours: 1'

it('has a corpus', () => expect(corpus.length).toBeGreaterThan(0))

describe.each(corpus)('%s', (_, text) => {
  const workflow = read(text)
  const blocks = [...every(workflow.main)]
  const lists = [workflow.main!, ...blocks.flatMap((block) => block.lists)]
  // The check of a move parses the whole text, so only the long tier checks every move of a long workflow.
  const stride = text.length > 20_000 && process.env.SIGNALBOX_TIER !== 'long' ? 5 : 1

  it('is parsed completely', () => {
    expect(workflow.faults).toEqual([])
    expect(blocks.length).toBeGreaterThan(0)
    for (const { body, nameAt, name } of blocks) {
      expect(text.slice(nameAt.from, nameAt.to)).toContain(name)
      expect(text.slice(body.from, body.to)).toMatch(/\S$/)
    }
  })

  it('inserts a step and removes it again', () => {
    for (const list of lists) for (let index = 0; index <= list.blocks.length; index++) {
      const place = { list: list.path, index }
      const oneLine = list.flow && list.blocks.length > 0
      if (oneLine) expect(() => insert(workflow, place, STEP)).toThrow('cannot hold comments')
      const longer = back(workflow, insert(workflow, place, oneLine ? STEP.replace(/ *#.*\n/, '') : STEP))
      expect(stepsAt(longer, list)).toEqual(stepsAt(workflow, list).toSpliced(index, 0, { freshStep: { wait: { hours: 1 } } }))
      expect(apply(longer.text, remove(longer, [...list.path, index, 'freshStep']))).toBe(text)
    }
  })

  it('deletes a step and nothing else', () => {
    for (const list of lists) for (const [index, block] of list.blocks.entries()) {
      const shorter = back(workflow, remove(workflow, block.path))
      expect(stepsAt(shorter, list)).toEqual(stepsAt(workflow, list).toSpliced(index, 1))
    }
  })

  it.each(lists.filter((list) => list.blocks.length > 0).map((list) => [list.path.join('/'), list] as const))('moves every step of %s to every position and back', (_path, list) => {
    let moves = 0
    for (const [i, block] of list.blocks.entries()) for (const [t, target] of lists.entries()) {
      // The steps of a long list share out the other lists, so that the time does not grow with their product.
      if (target !== list && (i + t) % Math.ceil(list.blocks.length / 4) !== 0) continue
      // In a long workflow, only the two ends and one position between them are tested.
      const places = lists.length > 20 ? [0, 1, target.blocks.length] : [...target.blocks.keys(), target.blocks.length]
      for (const index of new Set(places)) {
        const changes = tried(() => move(workflow, block.path, { list: target.path, index }))
        if (!changes || moves++ % stride !== 0) continue
        const moved = back(workflow, changes)
        const there = blockAt(moved, [...positionAfter(list, i, target, index), block.name])!
        expect(JSON.stringify(there.task)).toBe(JSON.stringify(block.task))
        const home = homeAfter(list, i, target, index)
        expect(apply(moved.text, move(moved, there.path, home))).toBe(text)
      }
    }
    expect(moves).toBeGreaterThan(0)
  }, 120_000)

  it('renames a step and every `then` that refers to it', () => {
    for (const list of lists) for (const { name, path } of list.blocks) {
      const led = (steps: Block[]) => steps.flatMap(thens).map(({ value }) => value)
      const renamed = back(workflow, rename(workflow, path, 'anotherName'))
      const now = listAt(renamed, list.path)!
      expect(led(now.blocks)).toEqual(led(list.blocks).map((target) => (target === name ? 'anotherName' : target)))
      expect(apply(renamed.text, rename(renamed, [...path.slice(0, -1), 'anotherName'], name))).toBe(text)
    }
  })

  it('changes a field and changes it back', () => {
    for (const block of blocks) for (const [keys, node] of fields(block)) {
      const old = source(text, node)
      const changed = back(workflow, put(workflow, block.path, keys, 'something else'))
      expect(apply(changed.text, put(changed, block.path, keys, typeof node.value === 'string' ? old : (node.value as number)))).toBe(text)
    }
  })

  it('adds a field at the end of a step', () => {
    for (const block of blocks.filter(({ task }) => task && !task.has('timeout'))) {
      const longer = back(workflow, put(workflow, block.path, ['timeout', 'after', 'minutes'], 5))
      const tasks = blockAt(longer, block.path)!.task!.toJSON() as Record<string, unknown>
      expect(tasks).toEqual({ ...(block.task!.toJSON() as object), timeout: { after: { minutes: 5 } } })
    }
  })
})

it('keeps one undo history for text and diagram edits', () => {
  let history = begin('do:\n  - a:\n      set: 1\n')
  history = record(history, [{ from: 19, to: 20, insert: '2' }], TYPING, 0)
  history = record(history, [{ from: 20, to: 20, insert: '3' }], TYPING, 100)
  history = record(history, rename(read(history.text), ['do', 0, 'a'], 'b'), 'Rename a', 200)
  expect(history.past.map(({ label }) => label)).toEqual([TYPING, 'Rename a'])
  const before = undo(undo(history))
  expect(before.text).toBe('do:\n  - a:\n      set: 1\n')
  expect(redo(redo(before)).text).toBe(history.text)
})

/** Applies the changes and checks that their inverse restores the same bytes. */
function back(workflow: Workflow, changes: Changes): Workflow {
  const text = apply(workflow.text, changes)
  expect(apply(text, invert(workflow.text, changes))).toBe(workflow.text)
  return read(text)
}

function stepsAt({ document, faults }: Workflow, list: List): unknown[] {
  expect(faults).toEqual([])
  return list.path.reduce((node, part) => (node as Record<string, unknown>)[part], document.toJS() as unknown) as unknown[]
}

function tried(edit: () => Changes): Changes | null {
  try {
    return edit()
  } catch (refusal) {
    if (refusal instanceof EditError) return null
    throw refusal
  }
}

/** Returns the original position of a moved step, expressed in the indexes after the move. */
function homeAfter(list: List, i: number, target: List, index: number) {
  if (list === target) {
    const now = index > i ? index - 1 : index
    return { list: list.path, index: now < i ? i + 1 : i }
  }
  // The move may have shifted the original list by one position in either direction.
  const path = [...list.path]
  const depth = target.path.length
  if (path.length > depth && target.path.every((part, k) => part === path[k]) && (path[depth] as number) >= index) path[depth] = (path[depth] as number) + 1
  return { list: path, index: i }
}

/** Returns the position of a moved step. Its name cannot identify it, because several lists may hold equal steps. */
function positionAfter(list: List, i: number, target: List, index: number) {
  const path = [...target.path, index]
  const depth = list.path.length
  if (list.path.every((part, k) => part === path[k]) && (path[depth] as number) > i) path[depth] = (path[depth] as number) - 1
  return path
}

function fields(block: Block): [string[], import('yaml').Scalar][] {
  const found: [string[], import('yaml').Scalar][] = []
  const walk = (node: unknown, keys: string[]) => {
    const map = node as { items?: { key: { value: string }; value: unknown }[]; flow?: boolean }
    for (const { key, value } of map.items ?? []) {
      if (value && typeof value === 'object' && 'value' in value) found.push([[...keys, key.value], value as import('yaml').Scalar])
      else if (value && typeof value === 'object' && 'items' in value && (value as { items: object[] }).items.every((item) => 'key' in item)) walk(value, [...keys, key.value])
    }
  }
  if (block.task) walk(block.task, [])
  return found
}
