import { gateway, load, unwrap, type Schemas } from '../api/gateway'
import { fetchAll } from '../api/lists'
import { definitionOf } from '../ui/formValues'
import { serverDefinition } from './mcpDraft'
import { sourceOf, type Risk, type Tool } from './toolSources'

type Policy = Schemas['Policy']

/** The policy that holds the approvers of tools whose definition cannot be changed. */
const APPROVAL_POLICY = 'tool-approvals'

export interface RuleChange { approvers?: string[]; approval?: Schemas['ApprovalPolicy']; confirm?: boolean; risk?: Risk; timeout?: string; failsWhen?: string; taint?: Schemas['ToolTaint'] }

/** Tells whether the tool has a definition or an override in which its rules can be stored. */
export function hasOwnRules(tool: Tool): boolean {
  const { kind, item } = sourceOf(tool)
  return kind === 'own' || item !== undefined
}

/** Returns the permission that changing the tool's rules needs. */
export function permissionFor(tool: Tool): string {
  if (!hasOwnRules(tool)) return 'admin:policy:write'
  const { kind } = sourceOf(tool)
  return kind === 'own' ? 'tool:write' : kind === 'mcp' ? 'admin:mcp-server:write' : 'admin:openapi-service:write'
}

const isRuleFor = (tool: Tool) => (rule: Policy['rules'][number]) =>
  rule.effect === 'ask' && !rule.when && rule.tools?.length === 1 && rule.tools[0] === tool.name

/** Returns the approvers that every call of the tool waits for. */
export function approversOf(tool: Tool, policies: Policy[]): string[] {
  if (hasOwnRules(tool)) return tool.approvers
  const policy = policies.find(({ name, mode }) => name === APPROVAL_POLICY && mode !== 'shadow')
  return policy?.rules.find(isRuleFor(tool))?.approvers ?? []
}

/** An approval policy is valid only together with approvers. */
const changed = <T extends object>(stored: T | undefined, change: RuleChange) =>
  ({ ...stored, ...change, ...(change.approvers?.length === 0 && { approval: undefined }) })

/** Stores the change where the tool is defined. It reads the definition again, so that it keeps other people's changes. */
export async function saveRules(tool: Tool, change: RuleChange): Promise<unknown> {
  const { kind, name, item = '' } = sourceOf(tool)
  if (!hasOwnRules(tool)) return savePolicyRule(tool, change.approvers ?? [])
  const params = { path: { name: kind === 'own' ? tool.name : name } }
  if (kind === 'openapi') {
    const service = definitionOf(await unwrap(gateway.GET('/v1/openapi-services/{name}', { params }))) as Schemas['OpenApiServiceDefinition']
    const body = { ...service, tools: { ...service.tools, [item]: changed(service.tools?.[item], change) } }
    return unwrap(gateway.PUT('/v1/openapi-services/{name}', { params, body }))
  }
  if (kind === 'mcp') {
    const server = serverDefinition(await unwrap(gateway.GET('/v1/mcp-servers/{name}', { params })))
    const body = { ...server, tools: { ...server.tools, [item]: changed(server.tools?.[item], change) } }
    return unwrap(gateway.PUT('/v1/mcp-servers/{name}', { params, body }))
  }
  const stored = definitionOf(await load('/v1/tools/{name}', params))
  return unwrap(gateway.PUT('/v1/tools/{name}', { params, body: changed(stored, change) as Schemas['ToolDefinition'] }))
}

async function savePolicyRule(tool: Tool, approvers: string[]): Promise<unknown> {
  const params = { path: { name: APPROVAL_POLICY } }
  const stored = (await fetchAll<Policy>('/v1/policies')).find(({ name }) => name === APPROVAL_POLICY)
  const rules = stored?.rules.filter((rule) => !isRuleFor(tool)(rule)) ?? []
  if (approvers.length > 0) rules.push({ id: tool.name, effect: 'ask', tools: [tool.name], approvers })
  if (rules.length === 0) return stored && unwrap(gateway.DELETE('/v1/policies/{name}', { params }))
  const description = stored?.description ?? 'The approvals that were set on the pages of tools.'
  return unwrap(gateway.PUT('/v1/policies/{name}', { params, body: { description, mode: 'enforce', rules } }))
}
