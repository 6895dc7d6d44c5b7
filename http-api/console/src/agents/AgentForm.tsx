import { gateway, got, type Schemas } from '../api/gateway'
import { editable, FormDialog, json, listed, type Filled } from '../ui/Form'

/** Makes an agent, or changes one. What has no field of its own is kept as JSON. */
export function AgentForm({ agent }: { agent?: Schemas['Agent'] }) {
  const { role, goal, model, instructions, tools = [], ...rest }: Partial<Schemas['Agent']> = agent ?? {}
  const send = async ({ name = agent!.name, tools: names, more, ...texts }: Filled) => got(gateway.PUT('/v1/agents/{name}', { params: { path: { name } }, body: { ...(json(more!) as Schemas['AgentDefinition']), ...texts, tools: listed(names!) } }))
  return (
    <FormDialog button={agent ? 'Change …' : 'New agent …'} title={agent ? `Change ${agent.name}` : 'New agent'} act="Keep it" look={agent ? 'plain' : 'main'} send={send} fields={[
      ...(agent ? [] : [{ name: 'name', needed: true }]),
      { name: 'model', needed: true, value: model, hint: 'Such as openai/gpt-5-mini or ollama/llama3.2' },
      { name: 'role', value: role }, { name: 'goal', value: goal },
      { name: 'instructions', value: instructions, lines: 4, prose: true },
      { name: 'tools', value: tools.join(', '), hint: 'With commas between them' },
      { name: 'more', label: 'Limits, schema of its answers, script', lines: 3, hint: 'As JSON', value: agent && editable(rest) },
    ]} />
  )
}
