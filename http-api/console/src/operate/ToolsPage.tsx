import { Link } from '@tanstack/react-router'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { StatusBadge } from '../ui/StatusBadge'
import { Button } from '../ui/Button'
import { FormDialog, json } from '../ui/Form'
import { Page } from '../ui/Shell'
import { Card, Table } from '../ui/Table'
import { formatApprovers } from '../workflow/names'
import { usePages } from './usePages'

export const RISKS = { read: 'Read-only', write: 'Write', destructive: 'Destructive' }
const EXAMPLE = JSON.stringify({ kind: 'http', description: 'Looks up an order', risk: 'read', parameters: { type: 'object', properties: { id: { type: 'string' } } }, config: { url: 'https://api.example.com/orders/{id}' } }, null, 2)

export default function ToolsPage() {
  const tools = usePages(['/v1/tools'], (cursor, signal) => unwrap(gateway.GET('/v1/tools', { params: { query: { limit: 200, cursor } }, signal })))
  const servers = usePages(['/v1/mcp-servers'], (_, signal) => unwrap(gateway.GET('/v1/mcp-servers', { signal })))
  const changed = servers.rows.filter(({ changes }) => changes.length > 0).length
  return (
    <Page title="Tools" lead={changed > 0 ? `${changed === 1 ? 'One MCP server has' : `${changed} MCP servers have`} changed. The changes are blocked until you accept them.` : 'The tools that agents and workflows can call.'}>
      <Card title="MCP servers" lead="Model Context Protocol servers that provide tools." actions={
        <FormDialog button="Add server …" title="Add an MCP server" act="Add server" look="plain" fields={[{ name: 'name', needed: true }, { name: 'url', label: 'URL', needed: true, hint: 'The Streamable HTTP endpoint of the server' }, { name: 'description' }]}
          send={({ name, url, description }) => unwrap(gateway.PUT('/v1/mcp-servers/{name}', { params: { path: { name: name! } }, body: { transport: 'http', url, ...(description && { description }) } }))} />}>
        <Table label="MCP servers" rows={servers.rows} of={({ name }) => name} more={servers.more} empty={servers.ready ? 'No MCP servers yet. Select “Add server” to connect one.' : '…'} columns={[
          { name: 'Name', show: ({ name }) => name },
          { name: 'Status', show: ({ health, trouble }) => <><StatusBadge small state={health === 'up' ? 'done' : health === 'down' ? 'failed' : 'ahead'} word={health === 'up' ? 'Up' : health === 'down' ? 'Down' : 'Not checked yet'} />{trouble && <p className="quiet">{trouble}</p>}</> },
          { name: 'Pending changes', show: ({ changes }) => (changes.length === 0 ? <span className="quiet">None</span> : <ul>{changes.map(({ item, kind }) => <li key={item}>{item}: {kind}</li>)}</ul>) },
          { name: 'Actions', acts: true, show: (server) => <Server server={server} /> },
        ]} />
      </Card>
      <Card title="Tools" actions={
        <FormDialog button="New tool …" title="New tool" act="Save" look="plain" fields={[{ name: 'name', needed: true }, { name: 'definition', needed: true, lines: 12, value: EXAMPLE }]}
          send={async ({ name, definition }) => unwrap(gateway.PUT('/v1/tools/{name}', { params: { path: { name: name! } }, body: json(definition!) as Schemas['ToolDefinition'] }))} />}>
        <Table label="Tools" rows={tools.rows} of={({ name }) => name} more={tools.more} empty={tools.ready ? 'No tools yet. Select “New tool” to define one.' : '…'} columns={[
          { name: 'Name', show: ({ name }) => <Link to="/tools/$name" params={{ name }}>{name}</Link> },
          { name: 'Description', show: ({ description }) => description },
          { name: 'Risk', show: ({ risk }) => <span className="nowrap">{RISKS[risk]}</span> },
          { name: 'Approvers', show: ({ approvers }) => (approvers.length ? formatApprovers(approvers) : <span className="quiet">Set by policies</span>) },
          { name: 'Status', show: ({ health }) => (health?.circuit === 'open' ? <StatusBadge small state="failed" word="Circuit open" /> : health ? <StatusBadge small state="done" word="Healthy" /> : <span className="quiet">Not used yet</span>) },
        ]} />
      </Card>
    </Page>
  )
}

function Server({ server: { name, changes } }: { server: Schemas['McpServer'] }) {
  const cache = useQueryClient()
  const accept = useMutation({ mutationFn: () => unwrap(gateway.POST('/v1/mcp-servers/{name}/accept', { params: { path: { name } }, body: {} })), onSettled: () => cache.invalidateQueries() })
  return (
    <>
      {changes.length > 0 && <Button onPress={() => accept.mutate()}>Accept</Button>}
      <FormDialog button="Remove …" title={`Remove ${name} and its tools?`} act="Remove" stop fields={[]} send={() => unwrap(gateway.DELETE('/v1/mcp-servers/{name}', { params: { path: { name } } }))} />
    </>
  )
}
