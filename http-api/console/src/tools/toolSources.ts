import type { Schemas } from '../api/gateway'

export type Tool = Schemas['Tool']
export type Risk = Tool['risk']

export const RISKS: Record<Risk, string> = { read: 'Read-only', write: 'Write', destructive: 'Destructive' }
export const ORDERS = { name: 'Name', risk: 'Highest risk', newest: 'Last changed' } as const
export type Order = keyof typeof ORDERS

/** The place where a tool is defined. `item` is the tool's key under `tools` of its service or server. */
export interface Source { kind: 'own' | 'builtin' | 'openapi' | 'mcp'; name: string; item?: string }

export function sourceOf(tool: Tool): Source {
  // A tool that another team shares comes without its configuration.
  if (!tool.config && tool.kind !== 'builtin') return { kind: 'own', name: '' }
  const config = tool.config as Record<string, string | undefined>
  if (tool.kind === 'openapi') return { kind: 'openapi', name: config.service ?? '', item: config.operation }
  if (tool.kind === 'mcp') return { kind: 'mcp', name: config.server ?? '', item: config.tool }
  return { kind: tool.kind === 'builtin' ? 'builtin' : 'own', name: '' }
}

const RISK_ORDER: Risk[] = ['destructive', 'write', 'read']
const COMPARATORS: Record<Order, (a: Tool, b: Tool) => number> = {
  name: () => 0,
  risk: (a, b) => RISK_ORDER.indexOf(a.risk) - RISK_ORDER.indexOf(b.risk),
  newest: (a, b) => Date.parse(b.createdAt) - Date.parse(a.createdAt),
}

/** Tells whether the texts contain every word of the search. */
export function matchesSearch(search: string, ...texts: string[]): boolean {
  const text = texts.join(' ').toLowerCase()
  return search.toLowerCase().split(/\s+/).every((word) => text.includes(word))
}

/** Returns the tools that match the search, in the given order. */
export function findTools(tools: Tool[], search: string, order: Order): Tool[] {
  return tools
    .filter((tool) => matchesSearch(search, tool.name, tool.description, sourceOf(tool).name))
    .toSorted((a, b) => COMPARATORS[order](a, b) || a.name.localeCompare(b.name))
}
