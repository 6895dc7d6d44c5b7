import { useQuery } from '@tanstack/react-query'
import { read } from '../api/gateway'
import { me } from '../api/reads'
import { timeInWords } from '../setup/retention'
import { Card, Table } from '../ui/Table'
import { moment } from '../ui/time'
import { growthInWords, sizeInWords } from './size'

/** Shows an operator how large the database is, and how fast it grows. */
export function DatabaseCard() {
  const isOperator = useQuery(me).data?.operator === true
  const { data, error } = useQuery({
    ...read('/v1/cluster/database'),
    enabled: isOperator,
    retry: false,
    refetchInterval: 60_000,
  })
  if (!isOperator) return null
  return (
    <Card title="Database" lead="An operator limits its growth with the command signalbox server retention.">
      <Table
        label="Database"
        rows={data ? [data] : []}
        of={() => 'database'}
        empty={error?.message ?? '…'}
        columns={[
          { name: 'Size', show: ({ sizeBytes }) => sizeInWords(sizeBytes) },
          {
            name: 'Growth',
            show: ({ growthBytesPerDay, growthSince }) =>
              growthInWords(growthBytesPerDay) + (growthSince ? ` (measured since ${moment(growthSince)})` : ''),
          },
          {
            name: 'Completed runs are kept',
            show: ({ retention }) => timeInWords(retention.keep.completed ?? 'forever'),
          },
        ]}
      />
    </Card>
  )
}
