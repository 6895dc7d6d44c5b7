import { useQuery } from '@tanstack/react-query'
import { Link, useLocation, useNavigate, useSearch } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, unwrap, read, type Schemas } from '../api/gateway'
import { Parts } from '../conversation/Parts'
import { ActionDialog } from '../forms/ActionDialog'
import { SelectInput, TextInput } from '../forms/inputs'
import { usePages } from '../operate/usePages'
import { StatusBadge } from '../ui/StatusBadge'
import { Button } from '../ui/Button'
import { Page } from '../ui/Shell'
import { Toolbar, Card, Table } from '../ui/Table'
import { moment } from '../ui/time'
import css from './AgentPage.module.css'
import { correction, deletions } from './memories'

const remember = (scope: string, body: Schemas['Note']) => unwrap(gateway.POST('/v1/memory/{scope}', { params: { path: { scope } }, body: { ...body, trust: 'trusted' } }))
const TEXT = { name: 'text', needed: true, lines: 4, prose: true, hint: 'Memories that you add are marked as trusted' }

export default function MemoryPage() {
  const scopes = useQuery(read('/v1/memory', { query: { limit: 500 } })).data?.items.map((it) => it.scope) ?? []
  const { scope = scopes[0] } = useSearch({ strict: false }) as { scope?: string }
  const go = useNavigate()
  // A query may be personal, so it is kept in the history entry instead of the address.
  const { memoryQuery: query = '' } = useLocation().state as { memoryQuery?: string }
  const open = (next: string) => void go({ to: '/memory', search: { scope: next } as never, state: { memoryQuery: query } as never })
  const search = (next: string) => void go({ to: '/memory', search: { scope } as never, state: { memoryQuery: next } as never, replace: true, resetScroll: false })
  const [draft, write] = useState(query)
  return (
    <Page title="Memory" lead="Agent memories and knowledge base documents." actions={
      <ActionDialog button="Add memory …" look="main" title="Add memory" act="Save" fields={[{ name: 'scope', label: 'Scope', needed: true, value: scope, hint: 'For example, agent:scout or person:ada' }, TEXT]} send={async (it) => { await remember(it.scope!, { text: it.text! }); open(it.scope!) }} />
    }>
      {!scope ? <p className="quiet">No memories yet. Select “Add memory” to create one.</p> : (
        <Card title={query ? 'Best matches' : 'Recent memories'}>
          <form onSubmit={(event) => { event.preventDefault(); search(draft.trim()) }}>
            <Toolbar><SelectInput label="Scope" value={scope} options={[...new Set([...scopes, scope])]} onChange={open} /><TextInput label="Query" value={draft} onChange={write} /><Button type="submit">Search</Button></Toolbar>
          </form>
          {scope.startsWith('knowledge:') && <DocumentErrors name={scope.replace('knowledge:', '')} />}
          <Memories scope={scope} query={query} />
        </Card>
      )}
    </Page>
  )
}

function DocumentErrors({ name }: { name: string }) {
  return useQuery(read('/v1/knowledge/{name}', { path: { name } })).data?.documents.filter((it) => it.trouble).map((it) => <p key={it.name} className={css.fault}>{it.name}: {it.trouble}</p>)
}

function Memories({ scope, query }: { scope: string; query: string }) {
  const { rows, ready, more } = usePages(['/v1/memory/{scope}', scope, query], (cursor, signal) => unwrap(gateway.GET('/v1/memory/{scope}', { params: { path: { scope }, query: { query, cursor, limit: 20 } }, signal })))
  return (
    <Table label="Memories" rows={rows} of={({ id }) => id} more={more} empty={ready ? 'No memories found.' : '…'} columns={[
      { name: 'Source', show: ({ by, at, expires, source: { run, page, heading } }) => <>{run ? <Link to="/runs/$id" params={{ id: run }}>{by}</Link> : by}<p className="quiet">{page ? [heading, `page ${page}`].filter(Boolean).join(', ') : moment(at)}</p>{expires && <p className="quiet">Expires {moment(expires)}</p>}</> },
      { name: 'Text', show: (memory) => <MemoryText memory={memory} /> },
      { name: 'Trust', show: ({ trust }) => <StatusBadge state={trust === 'trusted' ? 'done' : 'caution'} word={trust === 'trusted' ? 'Trusted' : 'Untrusted'} small /> },
      { name: 'Actions', acts: true, show: (memory) => !memory.source.document && <MemoryActions memory={memory} /> },
    ]} />
  )
}

function MemoryText({ memory: { text, supersededBy, contradicts, duplicates } }: { memory: Schemas['Memory'] }) {
  const shown = <Parts parts={[{ type: 'text', text }]} formatted={false} />
  return (
    <div className={css.words}>
      {supersededBy ? <><del>{shown}</del> <span className="quiet">superseded</span></> : shown}
      {duplicates && <p className="quiet">Stored {duplicates.count + 1} times</p>}
      {contradicts.map((it) => <p key={it.id}><StatusBadge state="caution" word="Contradicts" small /> {it.text}</p>)}
    </div>
  )
}

function MemoryActions({ memory }: { memory: Schemas['Memory'] }) {
  const { scope, text, supersededBy, expires, duplicates } = memory
  const choices = deletions(memory)
  const options = Object.keys(choices)
  const remove = async (choice = options[0]!) => {
    for (const id of choices[choice]!) await unwrap(gateway.DELETE('/v1/memory/{scope}/{id}', { params: { path: { scope, id } } }))
  }
  return (
    <>
      {!supersededBy && (
        <ActionDialog button="Edit …" title="Edit memory" act="Save" fields={[{ ...TEXT, value: text }]} send={(it) => remember(scope, correction(memory, it.text!))}>
          {expires && <p>The memory keeps its expiry: {moment(expires)}.</p>}
        </ActionDialog>
      )}
      <ActionDialog button="Delete …" title="Delete this memory?" act="Delete" stop fields={duplicates ? [{ name: 'copies', label: 'Copies to delete', options, value: options[0] }] : []} send={(it) => remove(it.copies)}>
        <p>The memory and its earlier versions are deleted permanently. Runs that have read it keep a copy until they are erased.</p>
        {duplicates && <p>This text is stored {duplicates.count + 1} times. Searches find it until every copy is deleted.</p>}
      </ActionDialog>
    </>
  )
}
