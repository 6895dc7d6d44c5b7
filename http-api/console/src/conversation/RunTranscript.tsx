import { useMemo } from 'react'
import type { Run } from '../run/describe'
import type { HistoryEvent } from '../run/history'
import { ConversationView } from './ConversationView'
import { fromCalls } from './fromCalls'
import { fromWorkflow } from './fromWorkflow'

/** Shows what a run received, called and returned. */
export default function RunTranscript({ run, events }: { run: Run; events: HistoryEvent[] }) {
  const entries = useMemo(
    () => (run.subject?.kind === 'model' ? fromWorkflow(events) : fromCalls(run, events)),
    [run, events],
  )
  return <ConversationView entries={entries} />
}
