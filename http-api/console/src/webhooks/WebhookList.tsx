import { useSuspenseQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Schemas } from '../api/gateway'
import { wholeList } from '../api/lists'
import { PREFIX } from '../api/prefix'
import { deleteResource, type Seen } from '../api/save'
import { ActionDialog } from '../forms/ActionDialog'
import { CopyButton } from '../ui/CopyButton'
import { Notice, SaveWarnings } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { Card, Table } from '../ui/Table'
import { timestamp } from '../ui/time'
import { useLongList } from '../ui/useLongList'
import { SENDER_LABELS, WebhookForm } from './WebhookForm'

const ROWS_PER_PAGE = 20

/** Lists the inbound webhooks: all of them, or those that one team owns. */
export function WebhookList({ team, mayWrite }: { team?: string; mayWrite: boolean }) {
  const prefix = team ? `team-${team}--` : ''
  const all = useSuspenseQuery(wholeList('/v1/hooks')).data.filter(({ name }) => name.startsWith(prefix))
  const [saved, setSaved] = useState<unknown>()
  const { search, rows, more } = useLongList(all, 'Search webhooks', ({ name }) => name, ROWS_PER_PAGE)
  const actions = (hook: Schemas['Hook']) => {
    if (hook.source === 'file') return <span className="quiet">From the settings</span>
    const remove = (seen: Seen) => deleteResource('/v1/hooks/{name}', { params: { path: { name: hook.name } } }, seen)
    return (
      mayWrite && (
        <>
          <WebhookForm hook={hook} prefix={prefix} done={setSaved} />
          <ActionDialog
            button="Delete …"
            title={`Delete ${hook.name}?`}
            act="Delete"
            stop
            resource={hook}
            send={(_, seen) => remove(seen)}
            done={() => setSaved(undefined)}
          >
            <p>New deliveries are then refused. Events that have already arrived still reach their workflows.</p>
          </ActionDialog>
        </>
      )
    )
  }
  return (
    <>
      <SaveWarnings saved={saved} />
      <Card
        title={countOf(all.length, 'webhook')}
        lead="A webhook turns each signed request into an event, which can start or continue a workflow."
        actions={mayWrite && <WebhookForm prefix={prefix} done={setSaved} />}
      >
        {search}
        <Table
          label="Webhooks"
          rows={rows}
          of={({ name }) => name}
          more={more}
          empty={
            search
              ? 'No webhook matches this search.'
              : 'No webhooks yet. Store a signing secret, and select “New webhook”.'
          }
          columns={[
            { name: 'Name', show: ({ name }) => name },
            { name: 'Sender', show: ({ type }) => SENDER_LABELS[type] },
            { name: 'Teams', wraps: true, show: ({ teams }) => teams.join(', ') || 'All teams' },
            { name: 'Address', wraps: true, show: (hook) => <Address hook={hook} /> },
            { name: 'Actions', acts: true, show: actions },
          ]}
        />
      </Card>
    </>
  )
}

function Address({ hook: { path, notice, shadowed, lastRefusal } }: { hook: Schemas['Hook'] }) {
  if (shadowed) return <Notice>The settings define a webhook of this name, which takes precedence.</Notice>
  if (!path) return <span className="quiet">Socket Mode</span>
  return (
    <>
      <code>{PREFIX + path}</code>
      <CopyButton icon label="Copy the address" text={location.origin + PREFIX + path} />
      {notice && <Notice>{notice}</Notice>}
      {lastRefusal && (
        <p className="quiet">
          Last refusal ({timestamp(lastRefusal.at)}): {lastRefusal.detail}
        </p>
      )}
    </>
  )
}
