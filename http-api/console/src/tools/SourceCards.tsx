import { useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { deleteResource, saveResource, useSeen } from '../api/save'
import { ActionDialog } from '../forms/ActionDialog'
import { DialogButton, DialogForm } from '../forms/dialogs'
import { ShareButton } from '../teams/Ownership'
import { ButtonLink } from '../ui/Button'
import { DeleteDialog } from '../ui/DeleteDialog'
import { Notice, SaveWarnings } from '../ui/Notice'
import { StatusBadge } from '../ui/StatusBadge'
import { Card } from '../ui/Table'
import { Raw } from '../ui/Value'
import { countOf } from '../ui/quantities'
import { serverDefinition } from './mcpDraft'
import css from './Tools.module.css'
import { sourceOf, type Tool } from './toolSources'
import { ToolTable } from './ToolTable'
import { isTrusted } from './trust'
import { TrustList } from './TrustInputs'

/** An imported OpenAPI service and its tools. */
export function ServiceCard({ service, tools }: { service: Schemas['OpenApiService']; tools: Tool[] }) {
  const { name, baseUrl, operations = [] } = service
  const actions = usePermissions()('admin:openapi-service:write') && (
    <>
      <ShareButton kind="openapi-service" name={name} ownership={service.ownership} />
      <ButtonLink href={`/tools/-import/${name}`}>Update</ButtonLink>
      <DeleteDialog kind="openapi-service" name={name} resource={service} remove={(seen) => deleteResource('/v1/openapi-services/{name}', { params: { path: { name } } }, seen)}>
        <p>This also deletes its {countOf(operations.length, 'tool')}.</p>
      </DeleteDialog>
    </>
  )
  return (
    <Card title={name} lead={<span className={css.prose}>OpenAPI service{baseUrl && ` at ${baseUrl}`}</span>} actions={actions}>
      <ToolTable label={`Tools of ${name}`} tools={tools} empty="This service has no tools." />
    </Card>
  )
}

const HEALTH = {
  up: { state: 'done', word: 'Connected' },
  down: { state: 'failed', word: 'Not connected' },
  unknown: { state: 'ahead', word: 'Connecting' },
} as const

/** An MCP server, its connection status and its tools. */
export function ServerCard({ server, tools }: { server: Schemas['McpServer']; tools: Tool[] }) {
  const { name, health, trouble, changes } = server
  const may = usePermissions()
  const items = tools.flatMap((tool) => sourceOf(tool).item ?? [])
  const undeclared = items.filter((item) => !serverDefinition(server).tools?.[item]?.taint)
  const actions = (
    <>
      {changes.length > 0 && may('admin:mcp-server:accept') && <ReviewChanges server={server} />}
      {may('admin:mcp-server:write') && (
        <>
          {items.length > 0 && <DialogButton button="Declare trust …" look="plain"><ServerTrustForm server={server} items={items} /></DialogButton>}
          <ButtonLink href={`/tools/-mcp/${name}`}>Edit</ButtonLink>
          <DeleteDialog kind="mcp-server" name={name} resource={server} remove={(seen) => deleteResource('/v1/mcp-servers/{name}', { params: { path: { name } } }, seen)}>
            <p>This also deletes its tools.</p>
          </DeleteDialog>
        </>
      )}
    </>
  )
  return (
    <Card title={name} lead={<span className={css.buttons}>MCP server <StatusBadge small {...HEALTH[health]} /></span>} actions={actions}>
      {trouble && health === 'down' && <Notice tone="failure"><span className={css.prose}>{trouble}</span></Notice>}
      <SaveWarnings saved={server} />
      {changes.length > 0 && <Notice>The server has changed {countOf(changes.length, 'item')}. They are blocked until an administrator accepts them.</Notice>}
      {undeclared.length > 0 && may('admin:mcp-server:write') && <Notice>Can outsiders write to the results of these tools? Select “Declare trust” to answer for {countOf(undeclared.length, 'tool')}. Undeclared results stay untrusted.</Notice>}
      <ToolTable label={`Tools of ${name}`} tools={tools} empty={describeNoTools(server)} />
    </Card>
  )
}

/** Stores an answer for every listed tool, so that the question returns only for new ones. */
function ServerTrustForm({ server: shown, items }: { server: Schemas['McpServer']; items: string[] }) {
  const server = useSeen(shown)
  const [trusted, setTrusted] = useState(() => items.filter((item) => isTrusted(serverDefinition(server).tools?.[item])))
  async function save() {
    const params = { path: { name: server.name } }
    const { tools = {}, ...stored } = serverDefinition(server)
    const answers = items.map((item) => [item, { ...tools[item], taint: { ...tools[item]?.taint, trusted: trusted.includes(item) } }])
    return saveResource('/v1/mcp-servers/{name}', { params, body: { ...stored, tools: { ...tools, ...Object.fromEntries(answers) } } }, server)
  }
  return <DialogForm title={`Declare the trust of ${server.name}`} send={save}><TrustList items={items} trusted={trusted} onChange={setTrusted} /></DialogForm>
}

/** The list of tools is loaded separately and can lag, so only the server's own offer shows that it has none. */
function describeNoTools({ health, offered }: Schemas['McpServer']): string {
  if (health !== 'up') return 'Its tools appear when the gateway has connected.'
  const tools = (offered as { tools?: unknown[] } | undefined)?.tools
  return tools?.length === 0 ? 'This server offers no tools.' : 'No tools are listed yet. They can take a few seconds to appear after the gateway has connected.'
}

function ReviewChanges({ server: { name, changes } }: { server: Schemas['McpServer'] }) {
  const cache = useQueryClient()
  // Only the listed items are accepted, so that an item that arrives later stays blocked.
  const body = { items: changes.map(({ item = '' }) => item) }
  const accept = () => unwrap(gateway.POST('/v1/mcp-servers/{name}/accept', { params: { path: { name } }, body }))
  return (
    <ActionDialog button="Review changes …" look="main" title={`Accept the changes of ${name}?`} act="Accept" send={accept} failed={() => void cache.invalidateQueries()}>
      <div className={css.changes}>
        {changes.map(({ item, kind, accepted, offered }) => (
          <details key={item} open={changes.length === 1}>
            <summary><b>{item}</b> was {kind}</summary>
            {accepted !== undefined && <><p className="quiet">Before</p><Raw value={accepted} /></>}
            {offered !== undefined && <><p className="quiet">Now</p><Raw value={offered} /></>}
          </details>
        ))}
      </div>
    </ActionDialog>
  )
}
