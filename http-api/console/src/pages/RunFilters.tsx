import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { randomId, read, type Schemas } from '../api/gateway'
import { asSeen, deleteResource, NEW, saveResource } from '../api/save'
import { ActionDialog } from '../forms/ActionDialog'
import { Button } from '../ui/Button'
import { day, Day, on } from '../ui/Day'
import { Toolbar } from '../ui/Table'
import { heading } from '../workflow/names'
import { workflows } from '../workflows/list'

export interface Search { q?: string; status?: Schemas['RunStatus']; workflow?: string; namespace?: string; label?: string; from?: string; to?: string; waitingFor?: 'approval' | 'outcome' | 'connection'; hidden?: string; trials?: string; problem?: string }

const KEYS = ['q', 'status', 'workflow', 'namespace', 'label', 'from', 'to', 'waitingFor', 'hidden', 'trials', 'problem'] as const

/** Normalizes the filters in the URL to strings in a fixed order, because the router parses numeric values. */
export const normalizeSearch = (given: Search): Search => Object.fromEntries(KEYS.filter((key) => given[key] !== undefined && given[key] !== '').map((key) => [key, String(given[key])]))

/** Dates use the browser's time zone. */

/** The workflow and date filters, and the user's saved searches. */
export function RunFilters({ search, narrow, replace, children }: { children: ReactNode; search: Search; narrow: (more: Search) => void; replace: (search: Search) => void }) {
  const cache = useQueryClient()
  const all = useQuery(workflows).data ?? []
  const saved = useQuery(read('/v1/searches')).data?.items ?? []
  const now = saved.find(({ query }) => JSON.stringify(normalizeSearch(query)) === JSON.stringify(search))
  const forget = useMutation({ mutationFn: (shown: { id: string }) => deleteResource('/v1/searches/{name}', { params: { path: { name: shown.id } } }, asSeen(shown)), onSettled: () => cache.invalidateQueries({ queryKey: ['/v1/searches'] }) })
  const narrowed = Object.keys(search).length > 0
  return (
    <Toolbar>
      {children}
      <div><label htmlFor="workflow">Workflow</label>
        <select id="workflow" value={search.workflow ? `${search.namespace}/${search.workflow}` : ''} onChange={({ target }) => { const [namespace, workflow] = target.value.split('/'); narrow({ namespace, workflow }) }}>
          <option value="">Any</option>{all.map(({ namespace, name }) => <option key={`${namespace}/${name}`} value={`${namespace}/${name}`}>{heading(name)} ({namespace})</option>)}
        </select>
      </div>
      <div><label htmlFor="from">Started from</label><Day id="from" value={day(search.from)} change={(date) => narrow({ from: on(date, '00:00') })} /></div>
      <div><label htmlFor="to">Started until</label><Day id="to" value={day(search.to)} change={(date) => narrow({ to: on(date, '23:59:59.999') })} /></div>
      {saved.length > 0 && <div><label htmlFor="saved">Saved searches</label>
        <select id="saved" value={now?.id ?? ''} onChange={({ target }) => replace(saved.find(({ id }) => id === target.value)?.query ?? {})}>
          <option value="">None</option>{saved.map(({ id, title }) => <option key={id} value={id}>{title}</option>)}
        </select>
      </div>}
      {now ? <Button look="quiet" onPress={() => forget.mutate(now)}>Delete saved search</Button> : narrowed && (
        <ActionDialog button="Save search …" title="Save search" act="Save" fields={[{ name: 'title', needed: true, hint: 'Saved searches are private and available on all your devices' }]}
          send={({ title }) => saveResource('/v1/searches/{name}', { params: { path: { name: randomId() } }, body: { title: title!.trim(), query: { ...search } } }, NEW)} />
      )}
      {narrowed && <Button look="quiet" onPress={() => replace({})}>Clear filters</Button>}
      {forget.error && <p role="alert">{forget.error.message}</p>}
    </Toolbar>
  )
}
