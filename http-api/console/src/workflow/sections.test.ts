import { describe, expect, it } from 'vitest'
import { parse } from 'yaml'
import { addInput, inputsOf, removeInput, renameInput, setKeyword, setRequired, setType } from './inputs'
import { inSequence, type SectionEdit } from './sections'
import { apply } from './text'
import { read } from './tree'
import { formatCron, parseCron, scheduleOf, setFilter, setSchedule, setTrigger, triggerKind, TRIGGERS, type TriggerKind } from './trigger'

const STEPS = '# The steps\ndo:\n  - note: { set: { a: 1 } }\n'
const BLANK = `document: { name: test }\n\n${STEPS}`
const edited = (text: string, ...edits: SectionEdit[]) => apply(text, inSequence(...edits)(read(text)))

describe('the inputs of a workflow', () => {
  it('are added above the steps and removed without a trace', () => {
    const text = edited(BLANK, addInput('order'), addInput('tags'), setRequired('order', true), setType('tags', 'array'))
    expect(parse(text).input.schema.document).toEqual({
      type: 'object', required: ['order'], properties: { order: { type: 'string' }, tags: { type: 'array', items: { type: 'string' } } },
    })
    expect(text.endsWith(STEPS)).toBe(true)
    expect(edited(text, removeInput('order'), removeInput('tags'))).toBe(BLANK)
  })

  it('keep the keywords and comments that the form does not show', () => {
    const schema = 'input:\n  schema:\n    document:\n      required: [a]\n      properties:\n        a: { type: string, pattern: x+ } # Kept\n'
    const text = edited(schema + STEPS, renameInput('a', 'b'), setKeyword('b', 'description', 'One: two'))
    expect(inputsOf(read(text))).toEqual([{ name: 'b', required: true, schema: { type: 'string', pattern: 'x+', description: 'One: two' } }])
    expect(text).toContain('# Kept')
  })

  it('need distinct names that an expression can use', () => {
    expect(() => edited(BLANK, addInput('a'), addInput('a'))).toThrow('already exists')
    expect(() => edited(BLANK, addInput('order id'))).toThrow('cannot be the name')
  })
})

describe('the trigger of a workflow', () => {
  const kinds = Object.keys(TRIGGERS) as TriggerKind[]

  it('changes from any kind to any other', () => {
    for (const from of kinds) for (const to of kinds) {
      expect(triggerKind(scheduleOf(read(edited(BLANK, setTrigger(from), setTrigger(to)))))).toBe(to)
    }
    expect(edited(BLANK, setTrigger('every'), setSchedule('every', 'PT5M'), setTrigger('request'))).toBe(BLANK)
  })

  it('keeps the other conditions of its event filter', () => {
    const text = edited(`schedule: { on: { one: { with: { type: a, data: { paid: true } } } } }\n${STEPS}`, setFilter({ type: '', source: 'https://shop' }))
    expect(parse(text).schedule.on.one.with).toEqual({ source: 'https://shop', data: { paid: true } })
  })

  it('shows simple cron expressions as days and a time', () => {
    expect(parseCron('CRON_TZ=Europe/Zurich 5 9 * * 1-5')).toEqual({ days: '1-5', time: '09:05', zone: 'Europe/Zurich' })
    expect(formatCron({ days: '*', time: '00:30', zone: '' })).toBe('30 0 * * *')
    expect(parseCron('*/5 * * * *')).toBeNull()
  })
})
