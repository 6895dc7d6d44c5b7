import * as icons from '../ui/icons'
import type { List } from '../workflow/tree'

/** The step types in the add menu, each with its initial YAML. */
export const STEPS = [
  { name: 'requestApproval', label: 'Request approval', icon: icons.Person, text: "call: approval\nwith:\n  title: Approve this request?\n  approvers: ['role:admin']\n  expires: PT24H" },
  { name: 'callTool', label: 'Call a tool', icon: icons.Tool, text: 'call: tool\nwith:\n  tool: TOOL\n  arguments: {}' },
  { name: 'callAgent', label: 'Call an agent', icon: icons.Agent, text: 'call: agent\nwith:\n  agent: AGENT\n  message: What do you think?' },
  { name: 'request', label: 'Send an HTTP request', icon: icons.Send, text: 'call: http\nwith:\n  method: get\n  endpoint: https://example.com/' },
  { name: 'setValues', label: 'Set values', icon: icons.Note, text: 'set:\n  note: to be filled in' },
  { name: 'chooseBranch', label: 'Branch on a condition', icon: icons.Points, text: "switch:\n  - agreed: { when: '${ .answer == true }', then: continue }\n  - otherwise: { then: continue }" },
  { name: 'eachItem', label: 'For each …', icon: icons.Again, text: "for: { each: item, in: '${ .items }' }\ndo:\n  - noteItem:\n      set: { seen: true }" },
  { name: 'parallel', label: 'Run in parallel', icon: icons.Parallel, text: 'fork:\n  branches:\n    - firstBranch:\n        set: { one: true }\n    - secondBranch:\n        set: { other: true }' },
  { name: 'pause', label: 'Wait for a duration', icon: icons.Clock, text: 'wait:\n  hours: 1' },
  { name: 'waitForEvent', label: 'Wait for an event', icon: icons.Ear, text: 'listen:\n  to:\n    one:\n      with: { type: order.paid }' },
  { name: 'emitEvent', label: 'Emit an event', icon: icons.Announce, text: 'emit:\n  event:\n    with:\n      source: https://example.com/signalbox\n      type: order.checked' },
  { name: 'tryAndCatch', label: 'Try and catch', icon: icons.Warning, text: 'try:\n  - attempt:\n      set: { tried: true }\ncatch:\n  retry:\n    delay: { seconds: 10 }\n    limit: { attempt: { count: 3 } }' },
  { name: 'group', label: 'Group steps', icon: icons.Group, text: 'do:\n  - first:\n      set: { started: true }' },
  { name: 'runWorkflow', label: 'Run another workflow', icon: icons.Workflows, text: "run:\n  workflow: { namespace: default, name: another, version: '1.0.0' }" },
  { name: 'fail', label: 'Raise an error', icon: icons.Stop, text: 'raise:\n  error:\n    type: https://example.com/errors/not-possible\n    status: 400\n    title: This is not possible' },
] as const

export interface Names { tool: string; agent: string }

/** Returns the YAML of a new step, with a name that is unique in its list and an existing tool or agent. */
export function newStep(step: (typeof STEPS)[number], list: List, names: Names): { name: string; text: string } {
  const taken = new Set(list.blocks.map(({ name }) => name))
  let name: string = step.name
  for (let i = 2; taken.has(name); i++) name = `${step.name}${i}`
  const text = step.text.replace('TOOL', names.tool).replace('AGENT', names.agent)
  return { name, text: `- ${name}:\n${text.split('\n').map((line) => `    ${line}`).join('\n')}` }
}
