import { useQuery, useSuspenseQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { read, type Schemas } from '../api/gateway'
import { fetchAll, wholeList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { DialogButton } from '../forms/dialogs'
import { SelectInput, TextInput } from '../forms/inputs'
import { ButtonLink } from '../ui/Button'
import { Page } from '../ui/Shell'
import { Card, Toolbar } from '../ui/Table'
import { HttpToolForm, ToolJsonDialog } from './OwnToolForms'
import { ServerCard, ServiceCard } from './SourceCards'
import { findTools, matchesSearch, ORDERS, sourceOf, type Order, type Source } from './toolSources'
import { ToolTable } from './ToolTable'

const POLL_MS = 2_000
const SOURCES = { '': 'All sources', openapi: 'OpenAPI services', mcp: 'MCP servers', own: 'Custom tools', builtin: 'Built-in tools' }

export default function ToolsPage() {
  const may = usePermissions()
  const [search, setSearch] = useState('')
  const [order, setOrder] = useState<Order>('name')
  const [only, setOnly] = useState('')
  const services = useQuery({
    queryKey: ['/v1/openapi-services', 'whole'], enabled: may('openapi-service:read'),
    queryFn: ({ signal }) => fetchAll<Schemas['OpenApiService']>('/v1/openapi-services', {}, signal),
  }).data ?? []
  const servers = useQuery({ ...read('/v1/mcp-servers'), enabled: may('mcp-server:read'), refetchInterval: POLL_MS }).data?.items ?? []
  // A server's tools appear when it connects, so the list is read again until each reachable server has some.
  const all = useSuspenseQuery({
    ...wholeList('/v1/tools'),
    refetchInterval: ({ state }) => servers.some(({ name, health }) => health !== 'down' && !state.data?.some((tool) => sourceOf(tool).name === name)) && POLL_MS,
  }).data
  const found = findTools(all, search, order).filter((tool) => only === '' || sourceOf(tool).kind === only)
  const toolsOf = (kind: Source['kind'], name = '') => found.filter((tool) => sourceOf(tool).kind === kind && sourceOf(tool).name === name)
  const shows = (kind: Source['kind'], name = '') => (only === '' || only === kind) && (toolsOf(kind, name).length > 0 || matchesSearch(search, name))
  // A user may be allowed to read a tool, but not the service or server that it comes from.
  const others = found.filter((tool) => {
    const { kind, name } = sourceOf(tool)
    return name !== '' && !(kind === 'mcp' ? servers : services).some((source) => source.name === name)
  })
  const actions = (
    <>
      {may('admin:mcp-server:write') && <ButtonLink href="/tools/-mcp">Add MCP server</ButtonLink>}
      {may('admin:openapi-service:write') && <ButtonLink look="main" href="/tools/-import">Import OpenAPI</ButtonLink>}
    </>
  )
  const create = may('tool:write') && <><ToolJsonDialog /><DialogButton button="New HTTP tool …" look="plain"><HttpToolForm /></DialogButton></>
  return (
    <Page title="Tools" lead="The tools that agents and workflows can call." actions={actions}>
      <Toolbar>
        <TextInput label="Search" value={search} onChange={setSearch} placeholder="Name or description" />
        <SelectInput label="Source" value={only} options={SOURCES} onChange={setOnly} />
        <SelectInput label="Sort by" value={order} options={ORDERS} onChange={setOrder} />
      </Toolbar>
      {found.length === 0 && search.trim() !== '' && <p role="status">No tool matches “{search}”.</p>}
      {services.filter(({ name }) => shows('openapi', name)).map((it) => <ServiceCard key={it.name} service={it} tools={toolsOf('openapi', it.name)} />)}
      {servers.filter(({ name }) => shows('mcp', name)).map((it) => <ServerCard key={it.name} server={it} tools={toolsOf('mcp', it.name)} />)}
      {others.length > 0 && <Card title="Tools of services and servers"><ToolTable label="Tools of services and servers" tools={others} empty="" /></Card>}
      {shows('own') && (
        <Card title={SOURCES.own} lead="Single HTTP requests, SQL queries and remote agents." actions={create}>
          <ToolTable label={SOURCES.own} tools={toolsOf('own')} empty="There are none yet. Select “New HTTP tool” to define one." />
        </Card>
      )}
      {shows('builtin') && <Card title={SOURCES.builtin}><ToolTable label={SOURCES.builtin} tools={toolsOf('builtin')} empty="There are none." /></Card>}
    </Page>
  )
}
