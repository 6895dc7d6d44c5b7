import * as icons from '../ui/icons'
import { dataFlow } from '../workflow/dataFlow'
import { whole } from '../workflow/history'
import { addStep, type Spot } from '../workflow/lanes'
import type { Catalog } from '../workflow/outputs'
import { write } from '../workflow/scalar'
import { defaultBranch, defaultList, suggestions, type Suggestion } from '../workflow/suggestions'
import { apply, type Changes } from '../workflow/text'
import { listAt, read, type Workflow } from '../workflow/tree'
import { writeExports } from '../workflow/valueEdits'

/** The step types in the add menu, each with its initial YAML. */
export const STEPS = [
  { name: 'callWithApproval', label: 'Call a tool after approval', icon: icons.Person, text: "call: tool\nwith:\n  tool: TOOL\n  arguments: {}\n  approval:\n    approvers: ['role:admin']\n    expires: PT24H" },
  { name: 'callTool', label: 'Call a tool', icon: icons.Tool, text: 'call: tool\nwith:\n  tool: TOOL\n  arguments: {}' },
  { name: 'requestApproval', label: 'Ask for a decision', icon: icons.Person, text: "call: approval\nwith:\n  title: Approve this request?\n  approvers: ['role:admin']\n  expires: PT24H\n  onReject: fail" },
  { name: 'callAgent', label: 'Call an agent', icon: icons.Agent, text: 'call: agent\nwith:\n  agent: AGENT\n  message: What do you think?' },
  { name: 'askModel', label: 'Ask a model', icon: icons.Calls, text: 'call: model\nwith:\n  model: MODEL\n  request:\n    messages:\n      - role: system\n        content: Answer briefly.\n      - role: user\n        content: What do you think?' },
  { name: 'runCrew', label: 'Run a crew', icon: icons.Crew, text: 'call: crew\nwith:\n  crew: CREW\n  topic: What do you think?' },
  { name: 'request', label: 'Send an HTTP request', icon: icons.Send, text: 'call: http\nwith:\n  method: get\n  endpoint: https://example.com/' },
  { name: 'setValues', label: 'Set values', icon: icons.Note, text: 'set:\n  note: to be filled in' },
  { name: 'chooseBranch', label: 'Branch on a condition', icon: icons.Points, text: "switch:\n  - BRANCH: { when: CONDITION, then: continue }\n  - otherwise: { then: continue }" },
  { name: 'eachItem', label: 'For each …', icon: icons.Again, text: "for: { each: item, in: LIST }\ndo:\n  - noteItem:\n      set: { seen: true }" },
  { name: 'parallel', label: 'Run in parallel', icon: icons.Parallel, text: 'fork:\n  branches:\n    - firstBranch:\n        set: { one: true }\n    - secondBranch:\n        set: { other: true }' },
  { name: 'pause', label: 'Wait for a duration', icon: icons.Clock, text: 'wait:\n  hours: 1' },
  { name: 'waitForEvent', label: 'Wait for an event', icon: icons.Ear, text: 'listen:\n  to:\n    one:\n      with: { type: order.paid }' },
  { name: 'emitEvent', label: 'Emit an event', icon: icons.Announce, text: 'emit:\n  event:\n    with:\n      source: https://example.com/signalbox\n      type: order.checked' },
  { name: 'tryAndCatch', label: 'Try and catch', icon: icons.Warning, text: 'try:\n  - attempt:\n      set: { tried: true }\ncatch:\n  retry:\n    delay: { seconds: 10 }\n    limit: { attempt: { count: 3 } }' },
  { name: 'group', label: 'Group steps', icon: icons.Group, text: 'do:\n  - first:\n      set: { started: true }' },
  { name: 'runWorkflow', label: 'Run another workflow', icon: icons.Workflows, text: "run:\n  workflow: { namespace: default, name: another, version: '1.0.0' }" },
  { name: 'fail', label: 'Raise an error', icon: icons.Stop, text: 'raise:\n  error:\n    type: https://example.com/errors/not-possible\n    status: 400\n    title: This is not possible' },
] as const

export type StepType = (typeof STEPS)[number]

/** Returns a name for a new step that is unique in its list. */
export function newStepName(workflow: Workflow, spot: Spot, step: StepType): string {
  const taken = new Set(listAt(workflow, spot.list)?.blocks.map(({ name }) => name))
  let name: string = step.name
  for (let i = 2; taken.has(name); i++) name = `${step.name}${i}`
  return name
}

/** Adds a step that refers to an existing tool, agent, model or crew and reads only values that exist. */
export function addNewStep(workflow: Workflow, spot: Spot, step: StepType, catalog: Catalog): Changes {
  const name = newStepName(workflow, spot, step)
  const add = (offered: Suggestion[]) => addStep(workflow, spot, stepText(step, name, catalog, offered), name)
  // The values of a step depend on the branches around it, so they are found by adding the step on trial.
  const trial = read(apply(workflow.text, add([])))
  const added = listAt(trial, spot.list)?.blocks.find((block) => block.name === name)
  const flow = dataFlow(trial, catalog)
  const final = read(apply(workflow.text, add(added ? suggestions(flow, added, 'input') : [])))
  return whole(workflow.text, writeExports(flow, dataFlow(final, catalog)).workflow.text)
}

function stepText(step: StepType, name: string, { tools, agents, models, crews }: Catalog, offered: Suggestion[]): string {
  const branch = defaultBranch(offered)
  const values: Record<string, string> = {
    TOOL: tools[0]?.name ?? 'name-of-a-tool',
    AGENT: agents[0]?.name ?? 'name-of-an-agent',
    MODEL: models?.[0]?.name ?? 'provider/model',
    CREW: crews?.[0]?.name ?? 'name-of-a-crew',
    BRANCH: branch.name,
    CONDITION: branch.when,
    LIST: defaultList(offered),
  }
  const text = step.text.replace(/TOOL|AGENT|MODEL|CREW|BRANCH|CONDITION|LIST/g, (placeholder) => write(values[placeholder]!, true))
  return `- ${name}:\n${text.split('\n').map((line) => `    ${line}`).join('\n')}`
}
