import { useQuery } from '@tanstack/react-query'
import { read } from '../api/gateway'
import { Button } from '../ui/Button'
import { Picker } from '../ui/Picker'
import { SearchBox } from '../ui/SearchBox'
import { OwnerFilters } from '../usage/OwnerFilters'
import css from './Calls.module.css'
import { fromLocalTime, toLocalTime, type Filters } from './filters'
import type { ModelCall } from './status'

const STATUSES = [
  { value: '200', label: 'Succeeded' },
  { value: 'failed', label: 'Failed, for any reason' },
  { value: '400', label: 'Invalid request (400)' },
  { value: '403', label: 'Refused (403)' },
  { value: '429', label: 'Rate or budget limit (429)' },
  { value: '499', label: 'Cancelled (499)' },
  { value: '502', label: 'Provider error (502)' },
  { value: '504', label: 'Timed out (504)' },
  { value: '598', label: 'Lost in a crash (598)' },
]

interface CallFiltersProps { filters: Filters; calls: ModelCall[]; onChange: (changed: Filters) => void; onSearch: (text: string) => void }

/** The filters of the call log. The picker of threads offers the newest ones, and accepts any ID or name. */
export function CallFilters({ filters, calls, onChange, onSearch }: CallFiltersProps) {
  const options = { retry: false, staleTime: 30_000 }
  const threads = useQuery({ ...read('/v1/threads', { query: { limit: 30 } }), ...options }).data?.items ?? []
  const names = (values: unknown[]) => [...new Set(values.filter((value) => typeof value === 'string'))].sort()
  const otherStatuses = names([filters.status, ...calls.map(({ status }) => String(status))]).filter((status) => !STATUSES.some(({ value }) => value === status))
  const pick = (name: keyof Filters) => ({ value: filters[name] ?? '', placeholder: 'Any', onChange: (value: string) => onChange({ [name]: value }) })
  const cleared = Object.fromEntries(Object.keys(filters).map((name) => [name, undefined]))
  return (
    <div className={css.filters} role="search">
      <SearchBox label="Search calls" placeholder="Phrase, number or ID" submit={onSearch} words={filters.id ?? ''} find={(id) => onChange({ id })} />
      <OwnerFilters filters={filters} onChange={onChange} />
      <Picker label="Status" options={[...STATUSES, ...otherStatuses]} {...pick('status')} />
      <Picker label="Thread" allowCustom options={threads.map(({ id, name, preview, caller }) => ({ value: id, label: name ?? preview ?? id.slice(0, 8), description: caller }))} {...pick('thread')} />
      <TimeField label="From" value={filters.from} onChange={(from) => onChange({ from })} />
      <TimeField label="Until" value={filters.to} onChange={(to) => onChange({ to })} />
      {Object.keys(filters).length > 0 && <Button look="quiet" onPress={() => onChange(cleared)}>Clear filters</Button>}
    </div>
  )
}

/** A partly typed time has no value yet, so the field is not overwritten while it has the focus. */
function TimeField({ label, value, onChange }: { label: string; value?: string; onChange: (value: string | undefined) => void }) {
  const show = (field: HTMLInputElement | null) => {
    if (field && field !== document.activeElement) field.value = toLocalTime(value)
  }
  return (
    <div className={css.time}>
      <label htmlFor={label}>{label}</label>
      <input id={label} type="datetime-local" max="9999-12-31T23:59" ref={show} onChange={({ target }) => onChange(fromLocalTime(target.value))} />
    </div>
  )
}
