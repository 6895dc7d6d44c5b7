import type { Schemas } from '../api/gateway'
import { deleteResource } from '../api/save'
import { DeleteDialog } from '../ui/DeleteDialog'
import { Table, type Column } from '../ui/Table'
import { formatPrincipal, joinWords } from '../workflow/names'
import { ChannelForm } from './ChannelForm'
import { describeDestination, KIND_LABELS } from './kinds'

interface Props {
  rows: Schemas['Channel'][]
  ready?: boolean
  more?: (() => void) | undefined
  mayWrite: boolean
  onSaved: (saved: unknown) => void
}

/** Lists channels, with the buttons that edit and delete them. */
export function ChannelTable({ rows, ready = true, more, mayWrite, onSaved }: Props) {
  const actions: Column<Schemas['Channel']> = {
    name: 'Actions',
    acts: true,
    show: (channel) => (
      <>
        <ChannelForm channel={channel} done={onSaved} />
        <DeleteDialog
          kind="channel"
          name={channel.name}
          resource={channel}
          remove={(seen) => deleteResource('/v1/channels/{name}', { params: { path: { name: channel.name } } }, seen)}
        />
      </>
    ),
  }
  return (
    <Table
      label="Channels"
      rows={rows}
      of={({ name }) => name}
      more={more}
      empty={ready ? `No channels yet.${mayWrite ? ' Select “New channel” to create one.' : ''}` : 'Loading …'}
      columns={[
        { name: 'Name', show: ({ name }) => name },
        { name: 'Type', show: ({ kind }) => KIND_LABELS[kind] },
        { name: 'Delivery', show: describeDestination },
        {
          name: 'People',
          show: ({ people = [] }) =>
            people.length > 0 ? (
              joinWords(people.map(({ principal }) => formatPrincipal(principal)))
            ) : (
              <span className="quiet">None</span>
            ),
        },
        ...(mayWrite ? [actions] : []),
      ]}
    />
  )
}
