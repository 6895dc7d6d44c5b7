import type { Schemas } from '../api/gateway'
import { useList } from '../api/lists'
import { modelChoices, routeChoices } from '../models/modelCatalog'
import { useModelCatalog } from '../models/useModelCatalog'
import type { Choice } from '../ui/choices'

const GENERAL: Record<string, string> = {
  'mcp:*': 'Connect to the model, MCP, job and A2A endpoints',
  'run:read': 'Read runs',
  'run:start': 'Start runs',
  'run:cancel': 'Cancel runs',
  'run:*': 'Start, read and control runs',
  'workflow:read': 'Read workflows and crews',
  'workflow:write': 'Publish workflows and crews',
  'schedule:read': 'Read schedules',
  'approval:read': 'Read approvals',
  'approval:*': 'Read, claim and decide approvals',
  'usage:read': 'Read usage and cost',
  'model-call:read': 'Read the call log',
  'thread:read': 'Read the prompts and replies of all callers',
  'tool:read': 'Read tools',
  'tool:write': 'Define tools',
  'tool:*:call': 'Call every tool',
  'agent:read': 'Read agents',
  'agent:write': 'Define agents',
  'agent:*:message': 'Message every agent',
  'model:*:call': 'Call every model',
  'provider-tool:web_search:use': "Use a provider's web search",
  'event:write': 'Publish events',
  'admin:audit:read': 'Read the audit log',
  'admin:budget:*': 'Administer budgets',
  'admin:key:*': 'Administer API keys',
  'admin:policy:*': 'Administer policies',
  'admin:role:*': 'Administer roles',
  'admin:*': 'All administration',
  '*': 'Everything except administration',
}

/** Parses what `formatPermission` writes, such as `run:read in billing`. */
export function parsePermission(text: string): Schemas['Permission'] {
  const [, permission, namespace] = /^(.+?) in (.+)$/.exec(text) ?? []
  return permission ? { permission, namespace: namespace! } : text
}

/** Lists the common permissions, and one for each model, route, tool and agent. */
export function usePermissionChoices(): Choice[] {
  const catalog = useModelCatalog()
  const tools = useList('/v1/tools', 'tool:read')
  const agents = useList('/v1/agents', 'agent:read')
  return [
    ...Object.entries(GENERAL).map(([value, description]) => ({ value, description })),
    ...[...routeChoices(catalog), ...modelChoices(catalog)].map(({ value }) => ({ value: `model:${value}:call`, description: `Call ${value}` })),
    ...tools.map(({ name }) => ({ value: `tool:${name}:call`, description: `Call the tool ${name}` })),
    ...agents.map(({ name }) => ({ value: `agent:${name}:message`, description: `Message the agent ${name}` })),
  ]
}
