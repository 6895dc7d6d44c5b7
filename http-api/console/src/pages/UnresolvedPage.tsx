import { Link } from '@tanstack/react-router'
import { gateway, unwrap } from '../api/gateway'
import { usePages } from '../operate/usePages'
import { withVisibleCodes } from '../ui/invisible'
import { Page } from '../ui/Shell'
import { Card, Table } from '../ui/Table'

/** Lists every call whose unknown outcome waits for a person, such as the writes of restored runs. */
export default function UnresolvedPage() {
  const calls = usePages(
    ['/v1/unknown-outcomes'],
    (cursor, signal) => unwrap(gateway.GET('/v1/unknown-outcomes', { params: { query: { cursor } }, signal })),
    10_000,
  )
  return (
    <Page title="Unresolved calls">
      <Card
        title="Did these calls take effect?"
        lead="Look each one up in its target system, and resolve it on its run’s page. To resolve many, use “signalbox runs resolve --from FILE”."
      >
        <Table
          label="Unresolved calls"
          rows={calls.rows}
          of={({ call }) => call}
          more={calls.more}
          empty={calls.ready ? 'No call waits to be resolved.' : '…'}
          columns={[
            {
              name: 'Run',
              wraps: true,
              show: ({ run }) => (
                <Link to="/runs/$id" params={{ id: run }}>
                  {run}
                </Link>
              ),
            },
            { name: 'Tool', wraps: true, show: ({ target }) => target },
            {
              name: 'Arguments',
              wraps: true,
              show: (call) => <code>{withVisibleCodes(JSON.stringify(call.arguments) ?? '')}</code>,
            },
            {
              name: 'Idempotency key',
              wraps: true,
              show: ({ idempotencyKey }) => (idempotencyKey ? <code>{idempotencyKey}</code> : 'Not known'),
            },
            { name: 'Reason', wraps: true, show: ({ reason, code }) => reason ?? code.replaceAll('_', ' ') },
          ]}
        />
      </Card>
    </Page>
  )
}
