import { useQuery, useSuspenseQuery } from '@tanstack/react-query'
import { useNavigate, useParams } from '@tanstack/react-router'
import { useState } from 'react'
import { Input, Label, TextField } from 'react-aria-components'
import { gateway, read, unwrap, type Schemas } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { Button } from '../ui/Button'
import { DeleteDialog } from '../ui/DeleteDialog'
import { FormDialog } from '../ui/Form'
import { Page } from '../ui/Shell'
import { StatusBadge } from '../ui/StatusBadge'
import { Card, Table, Toolbar, type Column } from '../ui/Table'
import { moment } from '../ui/time'
import { countOf } from '../ui/quantities'
import css from './Knowledge.module.css'
import { KnowledgeForm } from './KnowledgeForm'
import { describeSources } from './sources'
import { Uploads } from './Uploads'

const PAGE_SIZE = 50

export default function KnowledgePage() {
  const { name } = useParams({ strict: false }) as { name: string }
  const knowledge = useSuspenseQuery({ ...read('/v1/knowledge/{name}', { path: { name } }), refetchInterval: 10_000 }).data
  const mayWrite = usePermissions()(`memory:knowledge:${name}:write`)
  const navigate = useNavigate()
  return (
    <Page title={name} lead={`${describeSources(knowledge.sources)}. To let an agent search it, choose it in the agent’s form.`} actions={mayWrite && <>
      <DeleteDialog kind="knowledge" name={name} done={() => navigate({ to: '/knowledge' })}
        remove={() => unwrap(gateway.DELETE('/v1/knowledge/{name}', { params: { path: { name } } }))}>
        <p>The knowledge base and its {countOf(knowledge.documents.length, 'document')} are deleted permanently.</p>
      </DeleteDialog>
      <KnowledgeForm knowledge={knowledge} />
    </>}>
      <Card title={knowledge.documents.length > 0 ? countOf(knowledge.documents.length, 'document') : 'Documents'}>
        {mayWrite && <Uploads key={name} knowledge={name} />}
        <Documents knowledge={knowledge} mayWrite={mayWrite} />
      </Card>
      <Skipped knowledge={knowledge} />
      <TestSearch key={name} knowledge={name} />
    </Page>
  )
}

function Documents({ knowledge: { name, documents }, mayWrite }: { knowledge: Schemas['Knowledge']; mayWrite: boolean }) {
  const [shown, setShown] = useState(PAGE_SIZE)
  // The name of an uploaded document has no slash. The others come from a URL or a folder and would be read again.
  const actions: Column<Schemas['KnowledgeDocument']> = { name: 'Actions', acts: true, show: ({ name: document }) => !document.includes('/') && (
    <FormDialog button="Remove …" title="Remove this document?" act="Remove" stop fields={[]}
      send={() => unwrap(gateway.DELETE('/v1/knowledge/{name}/documents/{document}', { params: { path: { name, document } } }))}>
      <p className={css.passage}>Agents no longer find the passages of {document}.</p>
    </FormDialog>
  ) }
  return (
    <Table label="Documents" rows={documents.slice(0, shown)} of={(document) => document.name} empty="There are no documents yet."
      more={documents.length > shown ? () => setShown(shown * 4) : undefined} columns={[
        { name: 'Document', wraps: true, show: (document) => document.name },
        { name: 'Content', show: (document) => <Content document={document} /> },
        { name: 'Last read', show: ({ readAt }) => moment(readAt) },
        ...(mayWrite ? [actions] : []),
      ]} />
  )
}

function Content({ document: { passages, trouble, skipped = [], encoding, encodingDetected, outdated } }: { document: Schemas['KnowledgeDocument'] }) {
  if (trouble) return <div><StatusBadge state="caution" word="Not read" small /><p>{trouble}</p></div>
  return (
    <div>
      {countOf(passages, 'passage')}{skipped.length > 0 && `, ${countOf(skipped.length, 'part')} skipped`}
      {outdated && <p className="quiet">An earlier version read this document. If it was uploaded, upload it again.</p>}
      {encodingDetected && <p className="quiet">The encoding was detected as {encoding}.</p>}
    </div>
  )
}

/** Lists the files of folders and the parts of documents that are not indexed. */
function Skipped({ knowledge: { documents, skipped = [] } }: { knowledge: Schemas['Knowledge'] }) {
  const [shown, setShown] = useState(PAGE_SIZE)
  const rows = [
    ...documents.flatMap(({ name, skipped: parts = [] }) => parts.map(({ part, reason }) => ({ file: name, part, reason }))),
    ...skipped.map(({ part, reason }) => ({ file: part, part: 'The whole file', reason })),
  ].map(({ file, part, reason }, index) => ({ id: String(index), file, part, reason }))
  return rows.length > 0 && (
    <Card title="Skipped" lead="Agents do not find these files and parts of documents.">
      <Table label="Skipped files and parts" rows={rows.slice(0, shown)} of={({ id }) => id} empty="Nothing was skipped."
        more={rows.length > shown ? () => setShown(shown * 4) : undefined} columns={[
          { name: 'File', wraps: true, show: ({ file }) => file },
          { name: 'Part', show: ({ part }) => part },
          { name: 'Reason', show: ({ reason }) => reason },
        ]} />
    </Card>
  )
}

/** Shows the passages that an agent would find for a question. */
function TestSearch({ knowledge }: { knowledge: string }) {
  const [typed, setTyped] = useState('')
  const [query, setQuery] = useState('')
  const search = read('/v1/memory/{scope}', { path: { scope: `knowledge:${knowledge}` }, query: { query, limit: 5 } })
  const { data, error, isLoading } = useQuery({ ...search, enabled: query !== '' })
  return (
    <Card title="Test search" lead="See the passages that an agent would find, with the best match first.">
      <form onSubmit={(event) => { event.preventDefault(); setQuery(typed.trim()) }}>
        <Toolbar>
          <TextField className={css.question!} value={typed} onChange={setTyped}><Label>Question</Label><Input /></TextField>
          <Button type="submit">Search</Button>
        </Toolbar>
      </form>
      {error && <p role="alert">{error.message}</p>}
      {isLoading && <p role="status" className="quiet">Searching …</p>}
      {data?.items.length === 0 && <p role="status">No passage matches.</p>}
      {data && (
        <ol className={css.hits} aria-label="Passages">
          {data.items.map(({ id, text, source: { document, heading, page = 1 } }) => (
            <li key={id}>
              <p><b>{document}</b> <span className="quiet">{[heading, page > 1 && `page ${page}`].filter(Boolean).join(', ')}</span></p>
              <p className={css.passage}>{text}</p>
            </li>
          ))}
        </ol>
      )}
    </Card>
  )
}
