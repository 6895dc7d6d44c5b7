import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { gateway, got, read } from '../api/gateway'
import { Button } from '../ui/Button'
import { Page } from '../ui/Shell'
import { Board, Table } from '../ui/Table'
import { moment } from '../ui/time'
import { Raw } from '../ui/Value'
import { usePages } from './usePages'

const KINDS = { event: 'An event for a run', start: 'An event that should have started a run', notification: 'A message to approvers' }

export default function DeadLettersPage() {
  const { rows, ready, more } = usePages(['/v1/dead-letters'], (cursor, signal) => got(gateway.GET('/v1/dead-letters', { params: { query: { cursor } }, signal })), 10_000)
  const halted = useQuery({ ...read('/v1/mailboxes'), refetchInterval: 10_000 }).data?.items ?? []
  return (
    <Page title={!ready ? 'Dead letters' : rows.length + halted.length === 0 ? 'Everything has arrived' : 'Some things did not arrive'} lead="Events and messages that were tried again and again, and then given up.">
      {rows.length > 0 && <Board title="Dead letters">
        <Table label="Dead letters" rows={rows} of={({ id }) => id} more={more} empty="" columns={[
          { name: 'What', show: ({ kind, body }) => <details><summary>{KINDS[kind]}</summary><Raw value={body} /></details> },
          { name: 'Why', show: ({ reason, attempts }) => <>{reason}<p className="quiet">{attempts} attempts</p></> },
          { name: 'For', show: ({ run }) => <Link to="/runs/$id" params={{ id: run }}>{run}</Link> },
          { name: 'Given up', show: ({ at }) => moment(at) },
          { name: 'Acts', acts: true, show: ({ id }) => <Resend id={id} /> },
        ]} />
      </Board>}
      {halted.length > 0 && <Board title="Mailboxes of agents">
        <Table label="Mailboxes" rows={halted} of={({ agent, session }) => `${agent}/${session}`} empty="" columns={[
          { name: 'Agent', show: ({ agent, session }) => <Link to="/agents/$name" params={{ name: agent }} search={{ session } as never}>{agent}</Link> },
          { name: 'Why', show: ({ why }) => (why === 'paused' ? 'It is paused' : 'A message could not be handled') },
          { name: 'Since', show: ({ since }) => moment(since) },
        ]} />
      </Board>}
    </Page>
  )
}

function Resend({ id }: { id: string }) {
  const cache = useQueryClient()
  const send = useMutation({ mutationFn: () => got(gateway.POST('/v1/dead-letters/{id}/resend', { params: { path: { id } } })), onSettled: () => cache.invalidateQueries() })
  return <Button isDisabled={send.isPending} onPress={() => send.mutate()}>{send.error ? send.error.message : 'Send again'}</Button>
}
