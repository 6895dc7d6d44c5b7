import { useQuery, useSuspenseQuery } from '@tanstack/react-query'
import { useNavigate, useParams } from '@tanstack/react-router'
import { useState } from 'react'
import { Input, Label, TextField } from 'react-aria-components'
import { read, type Schemas } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { deleteResource } from '../api/save'
import { ActionDialog } from '../forms/ActionDialog'
import { Button } from '../ui/Button'
import { DeleteDialog } from '../ui/DeleteDialog'
import { withVisibleCodes } from '../ui/invisible'
import { RefreshError } from '../ui/RefreshError'
import { ShareButton } from '../teams/Ownership'
import { Page } from '../ui/Shell'
import { StatusBadge } from '../ui/StatusBadge'
import { Card, Table, Toolbar, type Column } from '../ui/Table'
import { moment } from '../ui/time'
import { countOf } from '../ui/quantities'
import { useLongList } from '../ui/useLongList'
import css from './Knowledge.module.css'
import { KnowledgeForm } from './KnowledgeForm'
import { describeSources } from './sources'
import { Uploads } from './Uploads'

const SHOWN_ROWS = 20

export default function KnowledgePage() {
  const { name } = useParams({ strict: false }) as { name: string }
  const { data: knowledge, error } = useSuspenseQuery({ ...read('/v1/knowledge/{name}', { path: { name } }), refetchInterval: 10_000 })
  const mayWrite = usePermissions()(`memory:knowledge:${name}:write`)
  const navigate = useNavigate()
  return (
    <Page title={name} lead={`${describeSources(knowledge.sources)}. To let an agent search it, choose it in the agent’s form.`} actions={mayWrite && <>
      <ShareButton kind="knowledge" name={name} ownership={knowledge.ownership} />
      <DeleteDialog kind="knowledge" name={name} done={() => navigate({ to: '/knowledge' })}
        resource={knowledge} remove={(seen) => deleteResource('/v1/knowledge/{name}', { params: { path: { name } } }, seen)}>
        <p>The knowledge base and its {countOf(knowledge.documents.length, 'document')} are deleted permanently.</p>
      </DeleteDialog>
      <KnowledgeForm knowledge={knowledge} />
    </>}>
      <RefreshError error={error} />
      <Card title={knowledge.documents.length > 0 ? countOf(knowledge.documents.length, 'document') : 'Documents'}>
        {mayWrite && <Uploads key={name} knowledge={name} documents={knowledge.documents} />}
        <Documents knowledge={knowledge} mayWrite={mayWrite} />
      </Card>
      <Skipped knowledge={knowledge} />
      <TestSearch key={name} knowledge={name} />
    </Page>
  )
}

function Documents({ knowledge: { name, documents }, mayWrite }: { knowledge: Schemas['Knowledge']; mayWrite: boolean }) {
  const failedFirst = documents.toSorted((a, b) => Number(!a.trouble) - Number(!b.trouble))
  const { search, rows, more } = useLongList(failedFirst, 'Find a document', (document) => document.name, SHOWN_ROWS)
  // The name of an uploaded document has no slash. The others come from a URL or a folder and would be read again.
  const actions: Column<Schemas['KnowledgeDocument']> = { name: 'Actions', acts: true, show: (stored) => !stored.name.includes('/') && (
    <ActionDialog button="Remove …" title="Remove this document?" act="Remove" stop
      resource={stored} send={(_, seen) => deleteResource('/v1/knowledge/{name}/documents/{document}', { params: { path: { name, document: stored.name } } }, seen)}>
      <p className={css.passage}>Agents no longer find the passages of {stored.name}.</p>
    </ActionDialog>
  ) }
  return (
    <>
      {search}
      <Table label="Documents" rows={rows} of={(document) => document.name} empty={documents.length > 0 ? 'No document matches.' : 'There are no documents yet.'} more={more} columns={[
        { name: 'Document', wraps: true, show: (document) => withVisibleCodes(document.name) },
        { name: 'Content', show: (document) => <Content document={document} /> },
        { name: 'Last read', show: ({ readAt }) => moment(readAt) },
        ...(mayWrite ? [actions] : []),
      ]} />
    </>
  )
}

function Content({ document: { passages, trouble, skipped = [], encoding, encodingDetected, outdated } }: { document: Schemas['KnowledgeDocument'] }) {
  if (trouble) {
    return (
      <div>
        <StatusBadge state="caution" word="Not read" small /><p>{trouble}</p>
        {passages > 0 && <p className="quiet">Agents still find {countOf(passages, 'passage')} from an earlier read.</p>}
      </div>
    )
  }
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
  const all = [
    ...documents.flatMap(({ name, skipped: parts = [] }) => parts.map(({ part, reason }) => ({ file: name, part, reason }))),
    ...skipped.map(({ part, reason }) => ({ file: part, part: 'The whole file', reason })),
  ].map(({ file, part, reason }, index) => ({ id: String(index), file, part, reason }))
  const { search, rows, more } = useLongList(all, 'Find a skipped file', ({ file }) => file, SHOWN_ROWS)
  return all.length > 0 && (
    <Card title="Skipped" lead="Agents do not find these files and parts of documents.">
      {search}
      <Table label="Skipped files and parts" rows={rows} of={({ id }) => id} empty="No file matches." more={more} columns={[
        { name: 'File', wraps: true, show: ({ file }) => withVisibleCodes(file) },
        { name: 'Part', wraps: true, show: ({ part }) => withVisibleCodes(part) },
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
  const { data, error, isLoading, refetch } = useQuery({ ...search, enabled: query !== '' })
  const submit = () => (query !== '' && typed.trim() === query ? void refetch() : setQuery(typed.trim()))
  return (
    <Card title="Test search" lead="See the passages that an agent would find, with the best match first.">
      <form onSubmit={(event) => { event.preventDefault(); submit() }}>
        <Toolbar>
          <TextField className={css.question!} value={typed} onChange={setTyped}><Label>Question</Label><Input /></TextField>
          <Button type="submit">Search</Button>
        </Toolbar>
      </form>
      {error && <p role="alert">{error.message}</p>}
      <p role="status" className="quiet">{isLoading ? 'Searching …' : data && (data.items.length === 0 ? 'No passage matches.' : `The search found ${countOf(data.items.length, 'passage')}.`)}</p>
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
