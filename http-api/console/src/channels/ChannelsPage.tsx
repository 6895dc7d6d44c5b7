import { useState } from 'react'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { usePages } from '../operate/usePages'
import { DeleteDialog } from '../ui/DeleteDialog'
import { SaveWarnings } from '../ui/Notice'
import { Page } from '../ui/Shell'
import { Card, Table, type Column } from '../ui/Table'
import { formatPrincipal, joinWords } from '../workflow/names'
import { ChannelForm } from './ChannelForm'
import { describeDestination, KIND_LABELS } from './kinds'

export default function ChannelsPage() {
  const { rows, ready, more } = usePages(['/v1/channels'], (cursor, signal) => unwrap(gateway.GET('/v1/channels', { params: { query: { cursor } }, signal })))
  const [saved, setSaved] = useState<unknown>()
  const mayWrite = usePermissions()('admin:channel:write')
  const actions: Column<Schemas['Channel']> = { name: 'Actions', acts: true, show: (channel) => <>
    <ChannelForm channel={channel} done={setSaved} />
    <DeleteDialog kind="channel" name={channel.name} remove={() => unwrap(gateway.DELETE('/v1/channels/{name}', { params: { path: { name: channel.name } } }))} />
  </> }
  return (
    <Page title="Channels" lead="A channel notifies approvers in Slack, in Teams, by email or through a webhook. Name it in a tool’s approval settings or in an approval step."
      actions={mayWrite && <ChannelForm done={setSaved} />}>
      <SaveWarnings saved={saved} />
      <Card title="All channels">
        <Table label="Channels" rows={rows} of={({ name }) => name} more={more} empty={ready ? 'No channels yet. Select “New channel” to create one.' : 'Loading …'} columns={[
          { name: 'Name', show: ({ name }) => name },
          { name: 'Type', show: ({ kind }) => KIND_LABELS[kind] },
          { name: 'Delivery', show: describeDestination },
          { name: 'People', show: ({ people = [] }) => (people.length > 0 ? joinWords(people.map(({ principal }) => formatPrincipal(principal))) : <span className="quiet">None</span>) },
          ...(mayWrite ? [actions] : []),
        ]} />
      </Card>
    </Page>
  )
}
