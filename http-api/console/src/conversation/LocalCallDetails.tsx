import type { Schemas } from '../api/gateway'
import { describeDecision } from '../incidents/describe'
import { SteeringPassages } from '../incidents/SteeringPassages'
import css from './ConversationView.module.css'

type LocalCall = Schemas['LocalCall']

const TAINT_NOTE = /^(taint-steered|rule-of-two) /

/** Shows the decision on a local call and its taint findings. They stay visible while the call is collapsed. */
export function LocalCallSummary({ local }: { local: LocalCall }) {
  const decision = describeDecision(local)
  const findings = [
    ...(local.steered ?? []).map(({ argument, why, sources }) => `${argument && `in ${argument.slice(1)}, `}${why} (${sources.join(', ')})`),
    ...(local.notes ?? []).filter((note) => TAINT_NOTE.test(note)).map((note) => note.replace(TAINT_NOTE, '')),
  ]
  if (!decision && findings.length === 0) return null
  return (
    <div className={css.decision}>
      {decision && <p>{decision} {local.decision === 'denied' && local.reason}</p>}
      {[...new Set(findings)].map((finding) => <p key={finding} className={css.miss}>Possible prompt injection: {finding}</p>)}
    </div>
  )
}

/** Shows the passages that steered a local call, what shadow rules would have decided, and who executes it. */
export function LocalCallDetails({ local }: { local: LocalCall }) {
  return (
    <>
      <SteeringPassages findings={local.steered ?? []} />
      {local.notes?.filter((note) => !TAINT_NOTE.test(note)).map((note) => <p key={note} className="quiet">Recorded only: {note}</p>)}
      {local.decision === 'rejected' && <p>{local.reason}</p>}
      <p className="quiet">{local.outcome === 'notExecuted' ? 'The client did not receive this call.' : 'The client executes this tool itself.'}</p>
    </>
  )
}
