import { load, type Schemas } from '../api/gateway'
import { asSeen, deleteResource, reconcile, saveResource, type Seen } from '../api/save'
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

/** Stores the change where the tool is defined. */
export async function saveRules(tool: Seen<Tool>, change: RuleChange): Promise<unknown> {
  const { kind, name, item = '' } = sourceOf(tool)
  if (kind === 'own') return saveResource('/v1/tools/{name}', { params: { path: { name: tool.name } }, body: changed(definitionOf(tool), change) as Schemas['ToolDefinition'] }, tool)
  // The user has seen only this tool's part of its source. That part is checked after the source is read, so that no change can slip between.
  const params = { path: { name } }
  const requireSameTool = () => reconcile('/v1/tools/{name}', { path: { name: tool.name } }, changed(tool, change), tool)
  if (kind === 'openapi') {
    const stored = asSeen(await load('/v1/openapi-services/{name}', params))
    await requireSameTool()
    const service = definitionOf(stored) as Schemas['OpenApiServiceDefinition']
    const body = { ...service, tools: { ...service.tools, [item]: changed(service.tools?.[item], change) } }
    return saveResource('/v1/openapi-services/{name}', { params, body }, stored)
  }
  const stored = asSeen(await load('/v1/mcp-servers/{name}', params))
  await requireSameTool()
  const server = serverDefinition(stored)
  const body = { ...server, tools: { ...server.tools, [item]: changed(server.tools?.[item], change) } }
  return saveResource('/v1/mcp-servers/{name}', { params, body }, stored)
}

/** Stores the approvers of a tool whose definition cannot be changed. */
export async function savePolicyRule(tool: Tool, approvers: string[], policies: Seen<Policy[]>): Promise<unknown> {
  const params = { path: { name: APPROVAL_POLICY } }
  const stored = asSeen(policies.find(({ name }) => name === APPROVAL_POLICY))
  const rules = stored?.rules.filter((rule) => !isRuleFor(tool)(rule)) ?? []
  if (approvers.length > 0) rules.push({ id: tool.name, effect: 'ask', tools: [tool.name], approvers })
  if (rules.length === 0) return stored && deleteResource('/v1/policies/{name}', { params }, stored)
  const description = stored?.description ?? 'The approvals that were set on the pages of tools.'
  return saveResource('/v1/policies/{name}', { params, body: { description, mode: 'enforce', rules } }, stored)
}
