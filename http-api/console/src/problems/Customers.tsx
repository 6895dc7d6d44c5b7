import { useMutation } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, unwrap } from '../api/gateway'
import { Button } from '../ui/Button'
import { download } from '../ui/download'
import { Notice } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { Card, Table } from '../ui/Table'
import { timestamp } from '../ui/time'
import type { ProblemDetail } from './describe'

const FIRST_ROWS = 5

/** Lists the end users of a problem's runs. */
export function Customers({
  problem: {
    id,
    customers: { count, items },
  },
}: {
  problem: ProblemDetail
}) {
  const [isExpanded, setExpanded] = useState(false)
  const rows = isExpanded ? items : items.slice(0, FIRST_ROWS)
  const save = useMutation({
    mutationFn: () =>
      unwrap(
        gateway.GET('/v1/problems/{id}/customers', {
          params: { path: { id }, query: { format: 'csv' } },
          parseAs: 'blob',
        }),
      ),
    onSuccess: (csv) => download(`customers-${id}.csv`, [csv]),
  })
  return (
    <Card
      title={count > 0 ? countOf(count, 'affected customer') : 'Affected customers'}
      lead={count > rows.length && `The first ${rows.length} are shown.`}
      actions={
        count > 0 && (
          <Button isPending={save.isPending} onPress={() => save.mutate()}>
            Download as CSV
          </Button>
        )
      }
    >
      {save.error && <Notice tone="failure">{save.error.message}</Notice>}
      <Table
        label="Affected customers"
        rows={rows}
        of={({ endUser }) => endUser}
        more={rows.length < items.length ? () => setExpanded(true) : undefined}
        empty="No affected run that you may see names an end user."
        columns={[
          { name: 'Customer', wraps: true, show: ({ endUser }) => endUser },
          { name: 'Runs', figures: true, show: ({ runs }) => runs.toLocaleString('en') },
          { name: 'First affected', show: ({ firstAt }) => timestamp(firstAt) },
          {
            name: 'Latest run',
            show: ({ lastAt, lastRun }) => (
              <Link to="/runs/$id" params={{ id: lastRun }}>
                {timestamp(lastAt)}
              </Link>
            ),
          },
        ]}
      />
    </Card>
  )
}
