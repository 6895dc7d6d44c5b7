import { expect, it } from 'vitest'
import { check } from '../workflow/check'
import { sampleAt } from '../workflow/sample'
import { read } from '../workflow/tree'
import { describeSchedule } from './schedule'
import { initialValue, shape } from './schema'
import { instantiate, slug, TEMPLATES } from './templates'

it('has templates that are valid under any name', () => {
  for (const template of TEMPLATES) {
    const text = instantiate(template, { title: 'Größe: 5, "so"', name: slug('Größe: 5, "so"'), namespace: 'billing' })
    expect(check(text)).toEqual([])
    expect(read(text).document.toJS()).toMatchObject({ document: { title: 'Größe: 5, "so"', name: 'gro-e-5-so', namespace: 'billing', version: '1.0.0' } })
  }
})

it('derives form fields from a schema', () => {
  expect([{ type: 'string' }, { type: ['integer', 'null'] }, { enum: [1, 2] }, { type: 'array', items: { type: 'string' } }, { properties: {} }, {}, { type: 'array' }].map(shape))
    .toEqual(['text', 'whole', 'choice', 'texts', 'group', 'json', 'json'])
  expect(initialValue({ properties: { a: { default: 3 }, b: { type: 'string' }, c: { $ref: '#/$defs/c' } }, $defs: { c: { properties: { d: { const: 'x' } } } } })).toEqual({ a: 3, c: { d: 'x' } })
})

it('describes a schedule', () => {
  expect([['every', 'PT1H'], ['every', 'PT15M'], ['after', 'P1D'], ['cron', '0 9 * * 1-5'], ['cron', '5 * * * *'], ['cron', 'CRON_TZ=Europe/Zurich 30 7 * * 1'], ['cron', '*/5 * * * *']].map(([kind, expression]) => describeSchedule({ kind: kind!, expression: expression! })))
    .toEqual(['Every hour', 'Every 15 minutes', '1 day after the previous run ends', 'On weekdays at 9:00 UTC', 'Every hour, 5 minutes past', 'Every Monday at 7:30 (Europe/Zurich)', 'Cron: */5 * * * *'])
})

it('finds the values that a step saw in a history', () => {
  const events = [
    { type: 'workflow.started', task: '', data: { input: { total: 7 } } },
    { type: 'task.started', task: '/do/0/look', data: {} },
    { type: 'tool.returned', task: '/do/0/look', data: { outcome: { outcome: 'succeeded', result: { 'is-good': true } } } },
    { type: 'task.completed', task: '/do/0/look', data: { context: { owner: 'Ann' } } },
    { type: 'task.started', task: '/do/1/ask', data: {} },
  ]
  expect(sampleAt(events, ['do', 0, 'look'], null)).toMatchObject({ input: { total: 7 }, context: null })
  // A step that has moved since, and one that is new.
  for (const path of [['do', 4, 'ask'], ['do', 1, 'fresh']]) expect(sampleAt(events, path, ['do', 0, 'look'])).toMatchObject({ input: { 'is-good': true }, context: { owner: 'Ann' } })
})
