import { useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useEffect, useRef, useState } from 'react'
import { read } from '../api/gateway'
import { definition, me } from '../api/reads'
import { cost } from '../conversation/usage'
import { plainWords } from './plainWords'
import { formatRequester } from '../pages/decision'
import { describeCauses } from '../run/causes'
import { useNow } from './now'
import css from './RunLine.module.css'
import { captions, describeError, isGenerated, REPLAY_LABEL, sections, stateOf, type Line } from './runs'
import { span, timestamp } from './time'
import { Track } from './Track'
import { useTrialCaptions } from './useTrialCaptions'

/** A run on the home page, made of the same parts as a row in the list of runs. */
export function RunLine({ line }: { line: Line }) {
  return (
    <div className={css.line}>
      <RunName line={line} />
      <RunProgress line={line} />
      <RunStart line={line} />
      <span className={css.since}><RunDuration line={line} />{!!line.costMicros && <span>{cost(line.costMicros)}</span>}</span>
    </div>
  )
}

/** Reading another person's run is refused or audited, so a list does not do it. */
function useAccess({ owner }: Line) {
  const viewer = useQuery(me).data
  const principal = owner?.principal ?? ''
  const isPrivate = !viewer || (viewer.separation === 'teams' && principal.startsWith('user:') && principal !== viewer.principal)
  return { isPrivate, isClosed: !!viewer && isPrivate && !viewer.administrator && !viewer.auditor }
}

export function RunName({ line }: { line: Line }) {
  const workflow = useQuery(definition(line.workflow)).data?.definition
  const { title, subtitle } = useTrialCaptions(line.id) ?? captions(line, workflow)
  return useAccess(line).isClosed
    ? <div className={css.name}><b title={title}>{title}</b><span>Private to {line.owner?.principal}</span></div>
    : <Link to="/runs/$id" params={{ id: line.id }} className={css.name}><b title={title}>{title}</b><span>{line.labels[REPLAY_LABEL] && <><i className={css.replay}>Replay</i> </>}{subtitle}</span></Link>
}

/** A list entry has neither the error nor the current step, so the run is read while its row is in view. */
export function RunProgress({ line }: { line: Line }) {
  const workflow = useQuery(definition(line.workflow)).data?.definition
  const state = stateOf(line)
  const { isPrivate } = useAccess(line)
  const [place, isInView] = useInView()
  const query = read('/v1/runs/{id}', { path: { id: line.id } })
  // An error stays the same until the run ends again, so changes of other runs do not reload it.
  const once = state === 'failed' && { queryKey: ['failed run', line.id, line.endedAt] as never, staleTime: Infinity }
  const run = useQuery({ ...query, ...once, enabled: isInView && !isPrivate && (state === 'failed' || (state === 'running' && !isGenerated(line))) }).data
  const at = state === 'failed' ? (run?.error ? [run.error.instance] : []) : state === 'running' ? (run?.currentTasks ?? []) : undefined
  const error = state === 'failed' && run?.error && plainWords(describeError(run.error))
  return (
    <div ref={place} className={css.progress}>
      <Track sections={sections(line, workflow, at)} />
      {error && <p className={css.error} title={error}>{error}</p>}
    </div>
  )
}

export function RunStart({ line: { startedAt, startedBy, causedBy } }: { line: Line }) {
  const starter = describeCauses(causedBy?.filter(({ via }) => via !== 'key')) || (startedBy && formatRequester(startedBy))
  return <span className={css.start}><time dateTime={startedAt}>{timestamp(startedAt)}</time><span title={starter}>{starter}</span></span>
}

export function RunDuration({ line: { startedAt, endedAt } }: { line: Line }) {
  const age = useNow() - Date.parse(startedAt)
  return endedAt ? span(Date.parse(endedAt) - Date.parse(startedAt)) : age < 10_000 ? 'just now' : span(age)
}

function useInView() {
  const place = useRef<HTMLDivElement>(null)
  const [isInView, setInView] = useState(false)
  useEffect(() => {
    const observer = new IntersectionObserver((entries) => setInView(entries.at(-1)!.isIntersecting), { rootMargin: '600px' })
    observer.observe(place.current!)
    return () => observer.disconnect()
  }, [])
  return [place, isInView] as const
}
