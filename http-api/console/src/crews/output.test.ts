import { expect, it } from 'vitest'
import { isCrewOutput, resultNotes, resultParts, type CrewOutput, type Vote } from './output'

const output = (more: Partial<CrewOutput>): CrewOutput => ({ message: 'Text', by: 'a', ended: ['done'], ...more })
const verdict = (vote: Vote) => resultParts(output({ vote }))

it('states the winner, a tie and the decision of a judge', () => {
  const votes = { maybe: 1, yes: 2, no: 2 }
  expect(verdict({ votes: { yes: 1 }, winner: 'yes' })).toMatchObject([{ text: '“yes” won the vote.' }])
  expect(verdict({ votes, winner: null })).toMatchObject([{ text: 'The vote is a tie between “yes” and “no”.' }])
  expect(verdict({ winner: 'no', judge: 'j' })).toMatchObject([{ text: 'The judge j decided for “no”.' }])
  expect(verdict({ votes: {}, winner: null })).toMatchObject([{ text: 'No vote could be counted.' }])
})

it('names uncounted voters, an early end and omitted files', () => {
  expect(resultNotes(output({}))).toEqual([])
  expect(resultNotes(output({ vote: { uncounted: ['b', 'c'] }, ended: ['tokens'], omittedAttachments: 2 })).join(' '))
    .toMatch(/votes of b and c could not be counted.*limit of tokens.*result: 2/)
})

it('recognises the output of an edited workflow', () => {
  expect([output({}), null, 'text', { ...output({}), attachments: 1 }].map(isCrewOutput)).toEqual([true, false, false, false])
})
