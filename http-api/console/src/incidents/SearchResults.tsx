import { useState } from 'react'
import { Button } from '../ui/Button'
import { Notice } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { Card } from '../ui/Table'
import { timestamp } from '../ui/time'
import { Gaps } from './Gaps'
import css from './Incidents.module.css'
import { ReaderCard } from './ReaderCard'
import { useIncidentSearch, type IncidentQuery } from './useIncidentSearch'

const READERS_AT_ONCE = 25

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
        {gaps.length > 0 && <Gaps gaps={gaps} missing="readers" />}
        {isComplete && readers.length === 0 && <p>Reworded or encoded content is not found. Try another passage, the address or a longer period.</p>}
      </Card>
      {readers.slice(0, shown).map((reader) => <ReaderCard key={reader.kind + reader.id} reader={reader} />)}
      {readers.length > shown && <Button onPress={() => setShown(shown + 4 * READERS_AT_ONCE)}>Show more readers ({readers.length - shown})</Button>}
    </>
  )
}
