import { useQueryClient } from '@tanstack/react-query'
import { useEffect, useRef, useState } from 'react'
import { DropZone, FileTrigger, isFileDropItem, type DropItem } from 'react-aria-components'
import { randomId } from '../api/gateway'
import { asSeen } from '../api/save'
import { Button } from '../ui/Button'
import { StatusBadge } from '../ui/StatusBadge'
import { countOf } from '../ui/quantities'
import css from './Knowledge.module.css'
import { uploadDocument } from './upload'

type UploadState =
  | { phase: 'waiting' }
  | { phase: 'sending'; share: number }
  | { phase: 'indexed'; passages: number; skipped: number }
  | { phase: 'failed'; reason: string }

interface Upload { id: string; name: string; state: UploadState }

/** With more uploads than this, the list has only the current file and those with a problem. */
const LISTED_IN_FULL = 10

const hasProblem = ({ state }: Upload) => state.phase === 'failed' || (state.phase === 'indexed' && (state.passages === 0 || state.skipped > 0))

/** Uploads files one at a time. A file that fails does not stop the others. */
export function Uploads({ knowledge, documents }: { knowledge: string; documents: { name: string }[] }) {
  const cache = useQueryClient()
  const [uploads, setUploads] = useState<Upload[]>([])
  const queue = useRef(Promise.resolve())

  function track(name: string, initial: UploadState): (state: UploadState) => void {
    const id = randomId()
    setUploads((all) => [...all, { id, name, state: initial }])
    return (state) => setUploads((all) => all.map((upload) => (upload.id === id ? { ...upload, state } : upload)))
  }

  function enqueue(file: File) {
    const update = track(file.name, { phase: 'waiting' })
    const replaced = asSeen(documents.find(({ name }) => name === file.name))
    queue.current = queue.current.then(async () => {
      try {
        update({ phase: 'sending', share: 0 })
        update({ phase: 'indexed', ...await uploadDocument(knowledge, file, replaced, (share) => update({ phase: 'sending', share })) })
      } catch (error) {
        update({ phase: 'failed', reason: (error as Error).message })
      }
      void cache.invalidateQueries({ predicate: ({ queryKey: [path] }) => /^\/v1\/(knowledge|memory)/.test(String(path)) })
    })
  }

  async function drop(items: DropItem[]) {
    for (const item of items) {
      if (isFileDropItem(item)) enqueue(await item.getFile())
      else if (item.kind === 'directory') track(item.name, { phase: 'failed', reason: 'This is a folder. Drop the files that it contains.' })
    }
  }

  const ended = uploads.filter(({ state }) => state.phase === 'indexed' || state.phase === 'failed')
  const problems = uploads.filter(hasProblem).length
  const listed = uploads.length <= LISTED_IN_FULL ? uploads : uploads.filter((upload) => hasProblem(upload) || upload.state.phase === 'sending')
  const isBusy = ended.length < uploads.length
  useEffect(() => {
    if (!isBusy) return
    // Closing or reloading the page would drop the files that still wait.
    const confirm = (event: Event) => event.preventDefault()
    addEventListener('beforeunload', confirm)
    return () => removeEventListener('beforeunload', confirm)
  }, [isBusy])

  return (
    <>
      <DropZone className={css.drop!} aria-label="Drop files to upload" onDrop={({ items }) => void drop(items)}>
        <FileTrigger allowsMultiple onSelect={(files) => [...(files ?? [])].forEach(enqueue)}><Button look="main">Upload files …</Button></FileTrigger>
        <p className="quiet">Or drop them here: text, Markdown, HTML, PDF, EPUB, ODT or Office files. A file replaces the document with the same name.</p>
      </DropZone>
      {uploads.length > 0 && (
        <div className={css.uploads}>
          <p role="status">Finished {ended.length.toLocaleString('en')} of {countOf(uploads.length, 'file')}{problems > 0 && `, ${problems.toLocaleString('en')} with a problem`}.</p>
          <ul aria-label="Uploads">
            {listed.map(({ id, name, state }) => <li key={id}><b>{name}</b><UploadStatus name={name} state={state} /></li>)}
          </ul>
        </div>
      )}
    </>
  )
}

function UploadStatus({ name, state }: { name: string; state: UploadState }) {
  switch (state.phase) {
    case 'waiting': return <StatusBadge state="waits" word="Waiting" small />
    case 'sending': return state.share < 1 ? <progress aria-label={`Uploading ${name}`} value={state.share} /> : <StatusBadge state="running" word="Indexing" small />
    case 'indexed': {
      const indexed = `Indexed ${countOf(state.passages, 'passage')}`
      if (state.passages === 0) return <StatusBadge state="caution" word="No text was found" small />
      return state.skipped > 0 ? <StatusBadge state="caution" word={`${indexed}, skipped ${countOf(state.skipped, 'part')}`} small /> : <StatusBadge state="done" word={indexed} small />
    }
    case 'failed': return <div><StatusBadge state="failed" word="Failed" small /><p>{state.reason}</p></div>
  }
}
