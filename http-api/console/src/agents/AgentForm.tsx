import { gateway, unwrap, type Schemas } from '../api/gateway'
import { editable, FormDialog, json, splitList, type FormValues } from '../ui/Form'

/** Creates or edits an agent. Settings without a field of their own are edited as JSON. */
export function AgentForm({ agent }: { agent?: Schemas['Agent'] }) {
  const { role, goal, model, instructions, tools = [], ...rest }: Partial<Schemas['Agent']> = agent ?? {}
  const send = async ({ name = agent!.name, tools: names, more, ...texts }: FormValues) => unwrap(gateway.PUT('/v1/agents/{name}', { params: { path: { name } }, body: { ...(json(more!) as Schemas['AgentDefinition']), ...texts, tools: splitList(names!) } }))
  return (
    <FormDialog button={agent ? 'Edit …' : 'New agent …'} title={agent ? `Edit ${agent.name}` : 'New agent'} act="Save" look={agent ? 'plain' : 'main'} send={send} fields={[
      ...(agent ? [] : [{ name: 'name', needed: true }]),
      { name: 'model', needed: true, value: model, hint: 'For example, openai/gpt-5-mini or ollama/llama3.2' },
      { name: 'role', value: role }, { name: 'goal', value: goal },
      { name: 'instructions', value: instructions, lines: 4, prose: true },
      { name: 'tools', value: tools.join(', '), hint: 'Separate the names with commas' },
      { name: 'more', label: 'Limits, output schema and script', lines: 3, hint: 'JSON', value: agent && editable(rest) },
    ]} />
  )
}
