import { useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { read } from '../api/gateway'
import { definition, me } from '../api/reads'
import { cost } from '../conversation/usage'
import { formatRequester } from '../pages/decision'
import { describeCauses } from '../run/causes'
import { useNow } from './now'
import css from './RunLine.module.css'
import { captions, isGenerated, REPLAY_LABEL, sections, stateOf, type Line } from './runs'
import { span, timestamp } from './time'
import { Track } from './Track'
import { useTrialCaptions } from './useTrialCaptions'

/** One row in a list of runs, with the workflow, labels, progress, start, caller, duration and cost. */
export function RunLine({ line }: { line: Line }) {
  const workflow = useQuery(definition(line.workflow)).data?.definition
  const now = useNow()
  const state = stateOf(line)
  const viewer = useQuery(me).data
  const owner = line.owner?.principal ?? ''
  // Reading another person's run is refused or audited, so a list does not do it.
  const isPrivate = !viewer || (viewer.separation === 'teams' && owner.startsWith('user:') && owner !== viewer.principal)
  // A list entry does not include the current step of a run that is not waiting.
  const run = useQuery({ ...read('/v1/runs/{id}', { path: { id: line.id } }), enabled: !isPrivate && !isGenerated(line) && (state === 'running' || state === 'failed') }).data
  const at = state === 'failed' ? (run?.error ? [run.error.instance] : []) : state === 'running' ? (run?.currentTasks ?? []) : undefined
  const { title, subtitle } = useTrialCaptions(line.id) ?? captions(line, workflow)
  return (
    <div className={css.line}>
      {viewer && isPrivate && !viewer.administrator && !viewer.auditor
        ? <div className={css.private}><b title={title}>{title}</b><span>Private to {owner}</span></div>
        : <Link to="/runs/$id" params={{ id: line.id }}><b title={title}>{title}</b><span>{line.labels[REPLAY_LABEL] && <><i className={css.replay}>Replay</i> </>}{subtitle}</span></Link>}
      <Track sections={sections(line, workflow, at)} />
      <span className={css.start}><time dateTime={line.startedAt}>{timestamp(line.startedAt)}</time><span title={line.startedBy}>{describeCauses(line.causedBy?.filter(({ via }) => via !== 'key')) || (line.startedBy && formatRequester(line.startedBy))}</span></span>
      <span className={css.since}>{line.endedAt ? span(Date.parse(line.endedAt) - Date.parse(line.startedAt)) : now - Date.parse(line.startedAt) < 10_000 ? 'just now' : span(now - Date.parse(line.startedAt))}{!!line.costMicros && <span>{cost(line.costMicros)}</span>}</span>
    </div>
  )
}
