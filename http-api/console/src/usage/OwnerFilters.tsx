import { useQuery } from '@tanstack/react-query'
import { fetchAll } from '../api/lists'
import { Picker } from '../ui/Picker'
import { DIMENSIONS, type Dimension, type UsageFilters, type UsageRow } from './report'

/** The filters that the usage report and the call log share. */
export function OwnerFilters({ filters, onChange }: { filters: UsageFilters; onChange: (changed: UsageFilters) => void }) {
  return (Object.keys(DIMENSIONS) as Dimension[]).map((name) => (
    <OwnerFilter key={name} name={name} team={name === 'team' ? undefined : filters.team} value={filters[name] ?? ''} onChange={(value) => onChange({ [name]: value })} />
  ))
}

/** Offers the values that had calls in the last 30 days, and accepts any other. A filter with nothing to choose between is left out. */
function OwnerFilter({ name, team, value, onChange }: { name: Dimension; team: string | undefined; value: string; onChange: (value: string) => void }) {
  const query = { by: name, team }
  const rows = useQuery({ queryKey: ['/v1/usage', query], queryFn: ({ signal }) => fetchAll<UsageRow>('/v1/usage', query, signal), staleTime: 30_000, retry: false }).data ?? []
  const options = rows.flatMap((row) => row[name] ?? [])
  if (value === '' && name !== 'model' && rows.length < 2) return null
  return <Picker label={DIMENSIONS[name]} placeholder="Any" allowCustom options={options} value={value} onChange={onChange} />
}
