import type { Schemas } from '../api/gateway'
import type { Risk } from './toolSources'

type Definition = Schemas['McpServerDefinition']
export type Pair = [name: string, value: string]

/** The form's copy of an MCP server. `values` and `secrets` are headers for HTTP, and environment variables for stdio. */
export interface McpDraft {
  name: string
  description: string
  transport: Definition['transport']
  url: string
  command: string
  args: string
  scheme: string
  secret: string
  user: Schemas['UserAuthentication']
  tls: Definition['tls']
  values: Pair[]
  secrets: Pair[]
  risk: Risk
  trustAnnotations: boolean
}

const OBSERVED = ['digest', 'health', 'trouble', 'since', 'seenAt', 'offered', 'changes', 'leftOut', 'warnings']

/** Returns a server without the fields that the gateway adds. */
export const serverDefinition = (server: Schemas['McpServer']): Definition =>
  Object.fromEntries(Object.entries(server).filter(([key]) => !OBSERVED.includes(key))) as unknown as Definition

export function draftOf(server?: Definition): McpDraft {
  const [scheme, options] = Object.entries((server?.authentication ?? {}) as Record<string, { use?: string }>)[0] ?? ['', {}]
  return {
    name: server?.name ?? '', description: server?.description ?? '', transport: server?.transport ?? 'http',
    url: server?.url ?? '', command: server?.command ?? '', args: server?.args?.join('\n') ?? '',
    tls: server?.tls, scheme, secret: options.use ?? '', user: server?.authentication?.user ?? { method: 'oauth' },
    values: Object.entries(server?.headers ?? server?.env ?? {}), secrets: Object.entries(server?.secrets ?? {}),
    risk: server?.risk ?? 'write', trustAnnotations: server?.trustAnnotations ?? false,
  }
}

function toObject(pairs: Pair[], needsValue: boolean): Record<string, string> {
  const filled = pairs.map(([name, value]): Pair => [name.trim(), value]).filter(([name, value]) => name !== '' || value !== '')
  for (const [index, [name, value]] of filled.entries()) {
    if (name === '') throw new Error('Each header or variable needs a name.')
    if (needsValue && value === '') throw new Error(`Choose a secret for ${name}.`)
    if (filled.findIndex(([other]) => other === name) < index) throw new Error(`${name} is listed twice. Remove one of them.`)
  }
  return Object.fromEntries(filled)
}

/** Builds the definition to save. It keeps the stored fields that the form does not show. */
export function definitionFrom(draft: McpDraft, stored?: Definition): Definition {
  const { transport, description, risk, trustAnnotations, scheme, secret } = draft
  const common = {
    prefix: stored?.prefix, timeout: stored?.timeout, tools: stored?.tools, session: stored?.session,
    transport, description, risk, trustAnnotations, secrets: toObject(draft.secrets, true),
  }
  const values = toObject(draft.values, false)
  if (transport === 'stdio') {
    const isUnchanged = draft.args === stored?.args?.join('\n')
    return { ...common, command: draft.command.trim(), args: isUnchanged ? stored?.args : draft.args.split('\n').filter(Boolean), env: values }
  }
  if (scheme === 'user') return { ...common, url: draft.url.trim(), tls: draft.tls, headers: values, authentication: { user: draft.user } }
  if (scheme !== '' && secret === '') throw new Error('Choose a secret, or set “Authentication” to “None”.')
  const authentication = scheme === '' ? undefined : ({ [scheme]: { use: secret } } as unknown as Definition['authentication'])
  return { ...common, url: draft.url.trim(), tls: draft.tls, headers: values, authentication }
}
