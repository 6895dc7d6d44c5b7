import { Link } from 'react-aria-components'
import type { Schemas } from '../api/gateway'
import { Gaps } from '../incidents/Gaps'
import { Button } from '../ui/Button'
import { withVisibleCodes } from '../ui/invisible'
import { Notice } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { describeSubject } from '../ui/runs'
import { Card, Table, type Column } from '../ui/Table'
import { timestamp } from '../ui/time'
import css from './Search.module.css'
import type { ContentSearch } from './useContentSearch'

type Hit = Schemas['ContentSearchPage']['items'][number]

const PLACES: Record<string, string> = {
  message: 'a message',
  response: 'a reply',
  toolCall: 'a tool call',
  toolResult: 'a tool result',
  system: 'the system prompt',
  tools: 'a tool’s description',
  input: 'the input',
  event: 'an event',
  childOutput: 'the output of a child run',
}

/** Offers to search the content for the words in a page's search box, and shows the results. */
export function ContentResults({ search }: { search: ContentSearch }) {
  const { text, pages, error, isSearching } = search
  if (text === '') return null
  const hits = pages.flatMap(({ items }) => items)
  const gaps = pages.flatMap(({ notSearched }) => notSearched)
  const last = pages.at(-1)
  const action = last?.nextCursor ? 'Search further back' : last ? 'Search again' : 'Search the content'
  const columns: Column<Hit>[] = [
    {
      name: 'Found in',
      show: (hit) => (
        <div>
          <Link href={pathOf(hit)}>{hit.subject ? describeSubject(hit.subject) : hit.id}</Link>
          <p className="quiet">{timestamp(hit.at)}</p>
        </div>
      ),
    },
    {
      name: 'Text',
      wraps: true,
      show: ({ excerpt = '', where }) => (
        <div>
          <Excerpt excerpt={withVisibleCodes(excerpt)} text={text} />
          <p className="quiet">In {PLACES[where] ?? 'the data of a step'}</p>
        </div>
      ),
    },
    { name: 'Customer', wraps: true, show: ({ owner }) => owner?.endUser },
    { name: 'Caller', wraps: true, show: ({ owner }) => owner?.principal },
  ]
  return (
    <Card
      title={<span className={css.words}>“{text}” in messages and tool calls</span>}
      lead={<span role="status">{describeProgress(search, hits.length)}</span>}
      actions={
        <Button look={last ? 'plain' : 'main'} isPending={isSearching} onPress={search.next}>
          {action}
        </Button>
      }
    >
      {error && <Notice tone="failure">{error.message}</Notice>}
      {hits.length > 0 && (
        <Table label="Search results" rows={hits} of={({ kind, id }) => kind + id} columns={columns} empty="" />
      )}
      {gaps.length > 0 && <Gaps gaps={gaps} missing="results" />}
    </Card>
  )
}

function describeProgress({ pages, isSearching, hasPeriod }: ContentSearch, found: number): string {
  const last = pages.at(-1)
  if (!last)
    return isSearching
      ? 'Searching …'
      : 'Press Enter to search the content that you may read. Of the filters, only the period applies.'
  const total = (kind: 'runs' | 'threads') => pages.reduce((sum, { searched }) => sum + searched[kind], 0)
  const counts = `Found ${countOf(found, 'result')} in ${countOf(total('runs'), 'run')} and ${countOf(total('threads'), 'thread')}`
  if (!last.nextCursor)
    return `${counts}. The search has reached ${hasPeriod ? 'the start of the period' : 'the oldest content that you may read'}.`
  const reach = last.searchedBackTo ? `, back to ${timestamp(last.searchedBackTo)}` : ''
  return `${counts}${reach}. ${isSearching ? 'The search continues …' : 'Older content has not been searched.'}`
}

function pathOf({ kind, id, call }: Hit): string {
  if (kind === 'run') return `/runs/${encodeURIComponent(id)}`
  return `/threads/${id}${call ? `?call=${encodeURIComponent(JSON.stringify(call))}` : ''}`
}

function Excerpt({ excerpt, text }: { excerpt: string; text: string }) {
  const start = excerpt.toLowerCase().indexOf(text.toLowerCase())
  if (start < 0) return excerpt
  const end = start + text.length
  return (
    <>
      {excerpt.slice(0, start)}
      <mark className={css.match}>{excerpt.slice(start, end)}</mark>
      {excerpt.slice(end)}
    </>
  )
}
