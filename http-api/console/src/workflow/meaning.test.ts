// Edits random workflows and runs each before and after an edit. The interpreter shares no code with the editor.
import { expect, it } from 'vitest'
import { parse, stringify } from 'yaml'
import { check } from './check'
import { dataFlow } from './dataFlow'
import { EditError, put } from './edit'
import { addStep, deleteStep, moveStep } from './lanes'
import type { SectionEdit } from './sections'
import { suggestions } from './suggestions'
import { apply } from './text'
import { every, read, type Block, type Path, type Workflow } from './tree'
import { keepingValues, renameStep, withExports } from './valueEdits'

// oxlint-disable-next-line no-explicit-any
type Json = any
const catalog = { tools: [], agents: [] }
const SEEDS = process.env.SIGNALBOX_TIER === 'long' ? 200 : 20
const EDITS = 10

/** Evaluates the jq that these workflows contain: paths, objects, `+`, `//`, `|`, `tojson` and parentheses. */
function evaluate(jq: string, input: Json, variables: Json): Json {
  const tokens = jq.replace(/^\$\{(.*)\}$/, '$1').match(/\/\/|\$?[\w.]+|\S/g)!
  type Filter = (dot: Json) => Json
  const take = (token: string) => tokens[0] === token && tokens.shift()
  const chain = (sign: string, operand: () => Filter, join: (a: Filter, b: Filter) => Filter) => () => {
    let all = operand()
    while (take(sign)) all = join(all, operand())
    return all
  }
  function term(): Filter {
    const token = tokens.shift()!
    if (token === '(') return [pipe(), take(')')][0] as Filter
    if (token === 'tojson') return (dot) => JSON.stringify(dot)
    if (token === '{') {
      const pairs: [string, Filter][] = []
      while (!take('}')) {
        pairs.push([tokens.splice(0, 2)[0]!, fallback()])
        take(',')
      }
      return (dot) => Object.fromEntries(pairs.map(([key, part]) => [key, part(dot)]))
    }
    if (!/^[$.]/.test(token)) throw new Error(`Unexpected ${token} in ${jq}`)
    const [root, ...keys] = token.split('.')
    return (dot) => keys.filter(Boolean).reduce((it, key) => it?.[key], root ? variables[root] : dot) ?? null
  }
  const sum = chain('+', term, (a, b) => (dot) => ({ ...a(dot), ...b(dot) }))
  const fallback = chain('//', sum, (a, b) => (dot) => a(dot) ?? b(dot))
  const pipe = chain('|', fallback, (a, b) => (dot) => b(a(dot)))
  const filter = pipe()
  if (tokens.length > 0) throw new Error(`Unexpected ${tokens[0]} in ${jq}`)
  return filter(input)
}

/**
 * Runs a workflow and returns what each step has read. A value names the step that made it and says how many rounds ago
 * that was. `flags` decides the conditions, the failures and whether approvers edit.
 */
function run(steps: Json[], flags: Record<string, boolean>): Map<string, Set<string>> {
  const seen = new Map<string, Set<string>>()
  const $workflow = { input: { v: 'input', flags } }
  let $context: Json = null
  let round = ''

  function runList(list: Json[], input: Json): Json {
    let value = input
    for (let at = 0; at < list.length; at++) {
      const task = Object.values<Json>(list[at])[0]
      const isTrue = (jq: string) => evaluate(jq, value, { $workflow })
      if (task.if && !isTrue(task.if)) continue
      const cases = task.switch?.map((it: Json) => Object.values(it)[0])
      const { then = 'continue' } = cases?.find(({ when }: Json) => !when || isTrue(when)) ?? task
      value = runTask(task, value)
      if (then === 'exit') break
      if (then !== 'continue') at = list.findIndex((it) => then in it) - 1
    }
    return value
  }

  function runTask(task: Json, $input: Json): Json {
    let [output, editedArguments] = [$input, null as Json]
    const given = task.set ?? task.with?.arguments
    if (given) {
      const got = JSON.stringify(evaluate(given.got, $input, { $workflow, $context, $input }))
      // Rounds count from the reader, so that a step keeps its meaning wherever it and its source are repeated.
      const aged = got.replace(/@(\w*:\d)?/g, (_, made = '') =>
        made.slice(0, -1) === round.slice(0, -1) && made < round ? ' earlier' : '',
      )
      seen.set(given.id, (seen.get(given.id) ?? new Set()).add(aged))
      output = { v: `${given.id}@${round}` }
      if (task.call && flags.edit) editedArguments = { got: `edit of ${given.id}@${round}` }
    } else if (task.for) {
      for (const index of [0, 1]) {
        round = `${task.for.each}:${index}`
        output = runList(task.do, output)
      }
      round = ''
    } else if (task.fork) output = task.fork.branches.map((branch: Json) => runList([branch], $input))
    else if (task.try) output = runList(flags.fail ? task.catch.do : task.try, $input)
    else if (task.do) output = runList(task.do, $input)
    const variables = { $workflow, $context, $input, $task: { editedArguments } }
    if (task.export) $context = evaluate(task.export.as, output, variables)
    return output
  }

  runList(steps, $workflow.input)
  return seen
}

const SCENARIOS = Array.from({ length: 16 }, (_, bits) =>
  Object.fromEntries(['a', 'b', 'fail', 'edit'].map((flag, index) => [flag, ((bits >> index) & 1) === 1])),
)

/** A value that was picked from a menu. */
interface Choice {
  reader: string
  source: string
  isArgument: boolean
}

const idOf = ({ task }: Block) => String(task!.getIn(['set', 'id']) ?? task!.getIn(['with', 'arguments', 'id']))

function isChosen(got: string, { source, isArgument }: Choice, seen: Map<string, Set<string>>, isEdited?: boolean) {
  if (!isArgument || isEdited) return got === `"${isArgument ? 'edit of ' : ''}${source}"`
  const plain = (it: string) => it.replaceAll(' earlier', '')
  return [...seen.get(source)!].map(plain).includes(plain(got))
}

function generator(seed: number) {
  let [state, count] = [seed * 2_654_435_761, 0]
  const below = (limit: number) =>
    Math.floor(((state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0) / 2 ** 32) * limit)
  const pick = <T>(all: readonly T[]) => all[below(all.length)]!
  const name = () => `s${++count}`

  function leaf(): Json {
    const id = name()
    const fields = {
      id,
      v: id,
      got: `\${ ${pick(['.v', '.v', '$input.v', 'tojson', '$context.own', '$workflow.input.v', '$workflow.input.v'])} }`,
    }
    const task = below(4)
      ? { set: fields }
      : { call: 'tool', with: { arguments: fields, approval: { editable: ['got'] } } }
    const extras = [
      { if: '${ $workflow.input.flags.a }' },
      { export: { as: '{ own: .v }' } },
      { export: { as: '${ $context + { own: .v } }' } },
    ]
    return { [id]: { ...task, ...extras[below(12)] } }
  }

  function steps(): Json[] {
    const two = () => [leaf(), leaf()]
    const branches = () => {
      const [yes, no, meet] = [leaf(), leaf(), leaf()].map((it) => Object.entries<Json>(it)[0]!)
      const cases = [{ yes: { when: '${ $workflow.input.flags.b }', then: yes![0] } }, { no: { then: no![0] } }]
      return [
        { [name()]: { switch: cases } },
        { [yes![0]]: { ...yes![1], then: meet![0] } },
        ...[no!, meet!].map((it) => Object.fromEntries([it])),
      ]
    }
    return pick([
      two,
      two,
      two,
      branches,
      () => [{ [name()]: { wait: 'PT1S' } }],
      () => [{ [name()]: { do: two() } }],
      () => [{ [name()]: { for: { each: name(), in: '${ [0, 1] }' }, do: two() } }],
      () => [{ [name()]: { fork: { branches: two() } } }],
      () => [{ [name()]: { try: two(), catch: { do: [leaf()] } } }],
    ])()
  }

  /** Returns a random edit, and the step whose reads it is meant to change. */
  function edit(workflow: Workflow): { kind: string; changes: SectionEdit; chosen?: Choice } {
    const blocks = [...every(workflow.main)]
    const block = pick(blocks)
    // The interpreter counts the rounds of one loop at a time.
    const holdsLoop = [block, ...block.lists.flatMap((it) => [...every(it)])].some((it) => it.kind === 'for')
    const list = holdsLoop
      ? workflow.main!
      : pick([workflow.main!, workflow.main!, ...blocks.flatMap((it) => it.lists)])
    const spot = { list: list.path, index: below(list.blocks.length + 1) }
    const kind = pick(['insert', 'insert', 'move', 'move', 'move', 'delete', 'rename', 'choose', 'choose', 'choose'])
    const guarded = (changes: SectionEdit, moved?: Path) => ({
      kind,
      changes: keepingValues(changes, catalog, { moved }),
    })
    if (kind === 'move') return guarded((now) => moveStep(now, block.path, spot), block.path)
    if (kind === 'delete') return guarded((now) => deleteStep(now, block.path))
    if (kind === 'rename') return { kind, changes: renameStep(block.path, name(), catalog) }
    const offered = suggestions(dataFlow(workflow, catalog), block, 'input').filter(
      (it) => ['v', 'approved got'].includes(it.name) && !it.canBeEmpty,
    )
    if (kind === 'choose' && block.kind === 'set' && offered.length > 0) {
      const { path, group, name: field } = pick(offered)
      const source = idOf(blocks.find((it) => it.name === group.toLowerCase())!)
      const changes = withExports((now) => put(now, block.path, ['set', 'got'], `\${ ${path} }`), catalog)
      return { kind, changes, chosen: { reader: idOf(block), source, isArgument: field !== 'v' } }
    }
    const added = leaf()
    return {
      ...guarded((now) => addStep(now, spot, stringify([added]).trimEnd(), Object.keys(added)[0]!)),
      kind: 'insert',
    }
  }

  return {
    edit,
    text: stringify({ do: [...steps(), ...steps(), ...steps()] }, { lineWidth: 0, aliasDuplicateObjects: false }),
  }
}

it('no edit changes what another step reads, unless it is refused', { timeout: 600_000 }, () => {
  const counts: Record<string, number> = {}
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = generator(seed)
    let { text } = random
    for (let i = 0; i < EDITS && read(text).main!.blocks.length > 0; i++) {
      const { kind, changes, chosen } = random.edit(read(text))
      let next: string
      try {
        next = apply(text, changes(read(text)))
      } catch (refusal) {
        if (!(refusal instanceof EditError)) throw refusal
        counts.refused = (counts.refused ?? 0) + 1
        continue
      }
      // A jump whose target has gone is shown as an error.
      if (check(next).length > 0) continue
      const [old, edited] = [parse(text).do, parse(next).do]
      const runs = SCENARIOS.map((flags) => [run(old, flags), run(edited, flags)] as const)
      const wrong = runs.flatMap(([before, after], index) =>
        [...after].flatMap(([id, values]) =>
          [...values]
            .filter((it) =>
              id === chosen?.reader
                ? !isChosen(it, chosen, after, SCENARIOS[index]!.edit)
                : before.has(id) && !before.get(id)!.has(it),
            )
            .map((it) => `${id} read ${[...(before.get(id) ?? [])]} and now reads ${it}`),
        ),
      )
      expect([...new Set(wrong)], `seed ${seed}, ${kind}:\n${text}\nbecame\n${next}`).toEqual([])
      counts[kind] = (counts[kind] ?? 0) + 1
      text = next
    }
  }
  // An editor that refused everything would pass too.
  for (const kind of ['insert', 'move', 'delete', 'rename', 'choose', 'refused'])
    expect(counts[kind], kind).toBeGreaterThan(SEEDS / 8)
  expect(counts.refused).toBeLessThan((SEEDS * EDITS) / 2)
})
