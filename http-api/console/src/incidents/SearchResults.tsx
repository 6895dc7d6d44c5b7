import { useState } from 'react'
import { Link } from 'react-aria-components'
import { Button } from '../ui/Button'
import { Notice } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { Card } from '../ui/Table'
import { timestamp } from '../ui/time'
import { GAP_REASONS, groupGaps, type Gap } from './describe'
import css from './Incidents.module.css'
import { ReaderCard } from './ReaderCard'
import { useIncidentSearch, type IncidentQuery } from './useIncidentSearch'

const READERS_AT_ONCE = 25
const LISTED_GAPS = 200

/** Shows the progress of a search, what it could not read, and the readers that it has found so far. */
export function SearchResults({ query }: { query: IncidentQuery }) {
  const [paused, setPaused] = useState(false)
  const [shown, setShown] = useState(READERS_AT_ONCE)
  const { pages, error, isComplete, retry } = useIncidentSearch(query, paused)
  const readers = pages.flatMap(({ items }) => items)
  const gaps = pages.flatMap(({ notSearched }) => notSearched)
  const total = (kind: 'threads' | 'runs') => pages.reduce((sum, { searched }) => sum + searched[kind], 0)
  const progress = pages.at(-1)?.progress
  const found = readers.length === 0 ? 'No readers found' : `${countOf(readers.length, 'reader')} found`
  const control = error ? <Button onPress={retry}>Try again</Button> : !isComplete && <Button onPress={() => setPaused(!paused)}>{paused ? 'Continue' : 'Pause'}</Button>
  return (
    <>
      <Card title={<span role="status">{isComplete ? found : error ? 'The search is incomplete' : `${found} so far`}</span>} actions={control}
        lead={`Searched ${countOf(total('threads'), 'thread')} and ${countOf(total('runs'), 'run')} from ${timestamp(query.from)} until ${timestamp(query.to)}.`}>
        {!isComplete && !error && <progress className={css.progress} aria-label="Progress of the search" value={progress?.done ?? 0} max={progress?.total ?? 1} />}
        {error && <Notice tone="failure"><p>{error.message}</p></Notice>}
        {gaps.length > 0 && <Gaps gaps={gaps} />}
        {isComplete && readers.length === 0 && <p>Reworded or encoded content is not found. Try another passage, the address or a longer period.</p>}
      </Card>
      {readers.slice(0, shown).map((reader) => <ReaderCard key={reader.kind + reader.id} reader={reader} />)}
      {readers.length > shown && <Button onPress={() => setShown(shown + 4 * READERS_AT_ONCE)}>Show more readers ({readers.length - shown})</Button>}
    </>
  )
}

function Gaps({ gaps }: { gaps: Gap[] }) {
  return (
    <Notice>
      <p><b>Some content could not be searched, so readers may be missing.</b></p>
      {groupGaps(gaps).map(({ kind, reason, ids }) => ids.length === 0 ? <p key={kind + reason}>{kind === 'run' ? 'Runs' : 'Threads'}: {GAP_REASONS[reason]}</p> : (
        <details key={kind + reason} className={css.gap}>
          <summary>{countOf(ids.length, kind)}: {GAP_REASONS[reason]}</summary>
          {ids.slice(0, LISTED_GAPS).map((id) => <p key={id}>{kind === 'session' ? id : <Link href={gapLink(kind, id)}>{id}</Link>}</p>)}
          {ids.length > LISTED_GAPS && <p>The command <code>signalbox incident --json</code> lists all of them.</p>}
        </details>
      ))}
    </Notice>
  )
}

/** An erased thread has no page any more, but its calls stay in the log. */
const gapLink = (kind: Gap['kind'], id: string): string => (kind === 'run' ? `/runs/${encodeURIComponent(id)}` : `/calls?thread=${encodeURIComponent(JSON.stringify(id))}`)
