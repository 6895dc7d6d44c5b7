import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { gateway, unwrap, read } from '../api/gateway'
import { Button } from '../ui/Button'
import { Page } from '../ui/Shell'
import { Card, Table } from '../ui/Table'
import { moment } from '../ui/time'
import { Raw } from '../ui/Value'
import { countOf } from '../ui/quantities'
import { usePages } from './usePages'

const KINDS = { event: 'Event for a run', start: 'Event that starts a run', notification: 'Approval notification' }

export default function DeadLettersPage() {
  const { rows, ready, more } = usePages(['/v1/dead-letters'], (cursor, signal) => unwrap(gateway.GET('/v1/dead-letters', { params: { query: { cursor } }, signal })), 10_000)
  const halted = useQuery({ ...read('/v1/mailboxes'), refetchInterval: 10_000 }).data?.items ?? []
  return (
    <Page title={!ready ? 'Dead letters' : rows.length + halted.length === 0 ? 'No dead letters' : 'Dead letters need attention'} lead="Events and messages that were not delivered.">
      {rows.length > 0 && <Card title="Dead letters">
        <Table label="Dead letters" rows={rows} of={({ id }) => id} more={more} empty="" columns={[
          { name: 'Type', show: ({ kind, run, body }) => <details><summary>{run ? KINDS[kind] : 'Possible replay of a webhook'}</summary><Raw value={body} /></details> },
          { name: 'Reason', show: ({ reason, attempts }) => <>{reason}{attempts > 0 && <p className="quiet">{countOf(attempts, 'attempt')}</p>}</> },
          { name: 'Run', show: ({ run }) => run && <Link to="/runs/$id" params={{ id: run }}>{run}</Link> },
          { name: 'Failed at', show: ({ at }) => moment(at) },
          { name: 'Actions', acts: true, show: ({ id }) => <Resend id={id} /> },
        ]} />
      </Card>}
      {halted.length > 0 && <Card title="Agent mailboxes">
        <Table label="Mailboxes" rows={halted} of={({ agent, session }) => `${agent}/${session}`} empty="" columns={[
          { name: 'Agent', show: ({ agent, session }) => <Link to="/agents/$name" params={{ name: agent }} search={{ session } as never}>{agent}</Link> },
          { name: 'Reason', show: ({ why }) => (why === 'paused' ? 'The mailbox is paused' : 'A message could not be processed') },
          { name: 'Since', show: ({ since }) => moment(since) },
        ]} />
      </Card>}
    </Page>
  )
}

function Resend({ id }: { id: string }) {
  const cache = useQueryClient()
  const send = useMutation({ mutationFn: () => unwrap(gateway.POST('/v1/dead-letters/{id}/resend', { params: { path: { id } } })), onSettled: () => cache.invalidateQueries() })
  return <Button isDisabled={send.isPending} onPress={() => send.mutate()}>{send.error ? send.error.message : 'Resend'}</Button>
}
