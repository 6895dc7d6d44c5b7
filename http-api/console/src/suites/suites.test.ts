import { crc32 } from 'node:zlib'
import { expect, test } from 'vitest'
import { toBatches } from './batches'
import { toCheck, toDraft, type Check } from './checks'
import { caseSearchOf } from './sources'
import { EMPTY_STAND_IN, toStandIn, toStandInDraft, type StandIn } from './standIns'
import { zip } from './zip'

test('a check that is opened and saved stays as it was', () => {
  const given = { order: '4711', amount: 42.5, urgent: true, note: 'two\nlines', quoted: '"a"', to: ['ann'], empty: '' }
  const checks = [
    { type: 'sameEffects' }, { type: 'sameEffects', exactText: true }, { type: 'toolCalled', name: 'pays', tool: 'pay', arguments: given, times: 2 }, { type: 'toolNotCalled', tool: 'mail.*' },
    { type: 'maxCost', dollars: 0.0000005 }, { type: 'maxTurns', turns: 3 }, { type: 'judge', model: 'a/b', criteria: 'Polite' },
  ] as Check[]
  expect(checks.map(toDraft).map(toCheck)).toEqual(checks)
  expect(toDraft({ type: 'toolCalled', arguments: { id: 7 } } as never).arguments).toEqual([['id', '7']])
})

test('a stand-in that is opened and saved stays as it was', () => {
  const results = [{ id: 'p-1', lines: [1] }, 'Sent.', '41', 41, '', ' ', '{broken', '"quoted"', 'two\nlines', false]
  const standIns: StandIn[] = [...results.map((result) => ({ tool: 'pay', result })), { tool: 'pay', arguments: { amount: 41, order: '7' }, error: 'Declined' }]
  expect(standIns.map(toStandInDraft).map(toStandIn)).toEqual(standIns)
})

test('a stand-in without an answer, or with mistyped JSON, is refused', () => {
  expect(() => toStandIn({ ...EMPTY_STAND_IN, tool: 'pay' }, 1)).toThrow('Fill in “Result” of stand-in 2.')
  expect(() => toStandIn({ ...EMPTY_STAND_IN, tool: 'pay', result: '{"id": 1' }, 0)).toThrow('not valid JSON')
})

test('a limit that is empty or mistyped is refused', () => {
  expect(() => toCheck(toDraft({ type: 'maxCost' }), 1)).toThrow('Fill in “Dollars” of check 2.')
  expect(() => toCheck({ ...toDraft({ type: 'maxTurns' }), amount: '1O' }, 0)).toThrow('whole number')
})

test('a search of runs is saved only if the gateway can repeat all of its conditions', () => {
  expect(caseSearchOf({ q: 'refund', hidden: 'true' })).toEqual({ q: 'refund' })
  expect(caseSearchOf({ namespace: 'crews', workflow: 'review', status: 'completed' })).toEqual({ crew: 'review', status: 'completed' })
  expect(caseSearchOf({ namespace: 'billing', workflow: 'job' })).toBeUndefined()
  expect(caseSearchOf({ waitingFor: 'approval' })).toBeUndefined()
})

test('an import sends the manifest first and leaves out files of other kinds', () => {
  const file = (path: string, size = 10) => ({ webkitRelativePath: `refunds/${path}`, size })
  const batches = toBatches([file('cases/b.json', 5 << 20), file('README.md'), file('cases/a.json', 5 << 20), file('suite.json'), file('cases/.a.json')])
  expect(batches.map((batch) => batch.map(({ path }) => path))).toEqual([['suite.json', 'cases/a.json'], ['cases/b.json']])
  expect(() => toBatches([file('old/suite.json')])).toThrow('no file suite.json')
})

test('the directory of an archive leads to each file and has its checksum', () => {
  const archive = Buffer.concat(zip([{ path: 'suite.json', content: '{}' }, { path: 'cases/é.json', content: '"Grüße"' }]))
  const second = archive.readUInt32LE(archive.length - 6) + 46 + 'suite.json'.length
  const header = archive.readUInt32LE(second + 42)
  const start = header + 30 + archive.readUInt16LE(header + 26)
  expect(archive.toString('utf8', start, start + archive.readUInt32LE(second + 20))).toBe('"Grüße"')
  expect(archive.readUInt32LE(second + 16)).toBe(crc32('"Grüße"'))
})
