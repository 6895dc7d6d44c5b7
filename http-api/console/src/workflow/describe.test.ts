import { expect, it } from 'vitest'
import { describeStep } from './describe'
import { read } from './tree'

it('does not show an expression as the name of an agent or a tool', () => {
  const steps = ["{ call: agent, with: { agent: '${ .agent }' } }", "{ call: tool, with: { tool: '${ .tool }' } }", '{ call: agent, with: { agent: support } }']
  expect(read(`do:\n${steps.map((step, i) => `  - step${i}: ${step}\n`).join('')}`).main?.blocks.map(describeStep))
    .toEqual(['Call an agent that is chosen at run time', 'Call a tool that is chosen at run time', 'Call the agent support'])
})
