import { useSuspenseQuery } from '@tanstack/react-query'
import { gateway, unwrap, read } from '../api/gateway'
import { ActionDialog } from '../forms/ActionDialog'
import { StatusBadge } from '../ui/StatusBadge'
import { Page } from '../ui/Shell'
import { Card, Table } from '../ui/Table'
import { moment } from '../ui/time'
import { DatabaseCard } from './DatabaseCard'
import { usePages } from './usePages'

const short = (address: string) => address.replace(/^.*@/, '')

export default function ClusterPage() {
  const { members, leader, self, commit, shards } = useSuspenseQuery({ ...read('/v1/cluster'), refetchInterval: 5_000 }).data
  const connectors = usePages(['/v1/connectors'], (_, signal) => unwrap(gateway.GET('/v1/connectors', { signal })), 10_000)
  const well = members.filter(({ status, reachable }) => reachable && status.toLowerCase() === 'up').length
  const count = (node: string) => shards.filter((shard) => shard.node === node).reduce((sum, { entities }) => sum + entities, 0)
  return (
    <Page title={well === members.length ? (well === 1 ? '1 node is up' : `All ${well} nodes are up`) : `${well} of ${members.length} nodes are up`}>
      <Card title="Nodes">
        <Table label="Nodes" rows={members} of={({ address }) => address} empty="" columns={[
          { name: 'Node', show: ({ address }) => <>{short(address)}<p className="quiet">{[address === leader && 'leader', address === self && 'serving this page'].filter(Boolean).join(', ')}</p></> },
          { name: 'Status', show: ({ status, reachable }) => <StatusBadge small state={!reachable ? 'failed' : status.toLowerCase() === 'up' ? 'done' : 'caution'} word={reachable ? status : 'Unreachable'} /> },
          { name: 'Version', show: ({ address, version }) => <>{version}{address === self && commit && <p className="quiet">{commit}</p>}</> },
          { name: 'Active entities', figures: true, show: ({ address }) => count(address).toLocaleString('en') },
          { name: 'Actions', acts: true, show: ({ address }) => members.length > 1 && <ActionDialog button="Drain …" title={`Drain ${short(address)}?`} act="Drain node" stop send={() => unwrap(gateway.POST('/v1/cluster/members/{address}/drain', { params: { path: { address } } }))}><p>Its runs move to other nodes immediately, and then the node shuts down.</p></ActionDialog> },
        ]} />
      </Card>
      <DatabaseCard />
      <Card title="Connectors" lead="Connectors execute tool calls inside private networks.">
        <Table label="Connectors" rows={connectors.rows} of={({ name, address, since }) => name + address + since} empty={connectors.ready ? 'No connectors are connected.' : '…'} columns={[
          { name: 'Name', show: ({ name }) => name }, { name: 'Address', show: ({ address }) => address }, { name: 'Status', show: ({ status, underWay, places }) => `${status}, ${underWay} of ${places} slots in use` }, { name: 'Connected since', show: ({ since }) => moment(since) },
        ]} />
      </Card>
    </Page>
  )
}
