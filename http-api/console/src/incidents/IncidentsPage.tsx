import { useLocation, useNavigate } from '@tanstack/react-router'
import { useState, type FormEvent } from 'react'
import { Label, Text, TextArea, TextField } from 'react-aria-components'
import { fromLocalTime, toLocalTime } from '../ui/time'
import { Button } from '../ui/Button'
import { Page } from '../ui/Shell'
import { Card, Toolbar } from '../ui/Table'
import css from './Incidents.module.css'
import { SearchResults } from './SearchResults'
import type { IncidentQuery } from './useIncidentSearch'

const WEEK_MS = 7 * 86_400_000

const SOURCES = {
  text: { label: 'Passage', hint: 'Paste a distinctive sentence. Case and white space are ignored.' },
  url: { label: 'Address', hint: 'Every address that begins like this one is found.' },
  document: { label: 'Knowledge document', hint: 'Enter the name that its knowledge base lists, such as handbook.pdf.' },
}
type Source = keyof typeof SOURCES

/** The search is kept in the history's state, so that going back from a reader shows the results again. */
export default function IncidentsPage() {
  const { passage, query } = useLocation().state as { passage?: string; query?: IncidentQuery }
  const navigate = useNavigate()
  const search = (next: IncidentQuery) => void navigate({ to: '/incidents', state: { query: next } as never, replace: true, resetScroll: false })
  return (
    <Page title="Incidents" lead="Find every thread and run that read a poisoned document, page or tool result, and see what each did afterwards.">
      <SearchForm passage={passage} query={query} search={search} />
      {query && <SearchResults key={JSON.stringify(query)} query={query} />}
    </Page>
  )
}

function SearchForm({ passage, query, search }: { passage?: string; query?: IncidentQuery; search: (query: IncidentQuery) => void }) {
  const [source, setSource] = useState<Source>(query?.url ? 'url' : query?.document ? 'document' : 'text')
  const [value, setValue] = useState(query?.[source] ?? passage ?? '')
  const [from, setFrom] = useState(() => toLocalTime(query?.from ?? new Date(Date.now() - WEEK_MS).toISOString()))
  const [to, setTo] = useState('')
  const submit = (event: FormEvent) => {
    event.preventDefault()
    search({ [source]: value.trim(), from: fromLocalTime(from)!, to: fromLocalTime(to) ?? new Date().toISOString() })
  }
  return (
    <Card title="Search for readers" lead="The search reads the stored content of the period, and is recorded in the audit log.">
      <form className={css.form} onSubmit={submit}>
        <TextField className={css.value!} value={value} onChange={setValue} isRequired maxLength={2_000}>
          <Label>{SOURCES[source].label}</Label>
          <TextArea rows={2} spellCheck={false} />
          <Text slot="description" className="quiet">{SOURCES[source].hint}</Text>
        </TextField>
        <Toolbar>
          <div>
            <label htmlFor="source">Search by</label>
            <select id="source" value={source} onChange={({ target }) => setSource(target.value as Source)}>
              {Object.entries(SOURCES).map(([name, { label }]) => <option key={name} value={name}>{label}</option>)}
            </select>
          </div>
          <div><label htmlFor="from">From</label><input id="from" type="datetime-local" required value={from} onChange={({ target }) => setFrom(target.value)} /></div>
          <div><label htmlFor="to">Until (optional)</label><input id="to" type="datetime-local" value={to} onChange={({ target }) => setTo(target.value)} /></div>
          <Button type="submit" look="main">Search</Button>
        </Toolbar>
      </form>
    </Card>
  )
}
