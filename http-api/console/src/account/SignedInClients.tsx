import { useQuery } from '@tanstack/react-query'
import { gateway, read, unwrap } from '../api/gateway'
import { ActionDialog } from '../forms/ActionDialog'
import { Card, Table } from '../ui/Table'
import { timestamp } from '../ui/time'

/** Lists the MCP clients that the viewer has allowed, if there are any. */
export function SignedInClients() {
  const clients = useQuery(read('/v1/me/clients')).data?.items ?? []
  if (clients.length === 0) return null
  return (
    <Card title="Your MCP clients">
      <Table label="Your MCP clients" rows={clients} of={({ id }) => id} empty="No client is signed in." columns={[
        { name: 'Name', wraps: true, show: ({ name, resource }) => <>{name}<p className="quiet">{resource}</p></> },
        { name: 'Allowed', show: ({ createdAt }) => timestamp(createdAt) },
        { name: 'Last renewed', show: ({ renewedAt }) => timestamp(renewedAt) },
        { name: 'Actions', acts: true, show: ({ id, name }) => (
          <ActionDialog button="Sign out …" title={`Sign out ${name}?`} act="Sign client out" stop
            send={() => unwrap(gateway.DELETE('/v1/me/clients/{id}', { params: { path: { id } } }))}><p>The client cannot act as you until you allow it again.</p></ActionDialog>
        ) },
      ]} />
    </Card>
  )
}
