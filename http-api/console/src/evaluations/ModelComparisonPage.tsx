import { useSuspenseQuery } from '@tanstack/react-query'
import { Link, useParams } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, read, unwrap, type Schemas } from '../api/gateway'
import { cost } from '../conversation/usage'
import { ActionDialog } from '../forms/ActionDialog'
import { CallFields, type Side } from '../replay/CallFields'
import { pairFields } from '../replay/comparison'
import { Measures } from '../replay/ComparisonSummary'
import { MarkedText } from '../replay/MarkedText'
import replayCss from '../replay/Replay.module.css'
import { Button } from '../ui/Button'
import { FocusTarget } from '../ui/FocusTarget'
import { Notice } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { RefreshError } from '../ui/RefreshError'
import { Page } from '../ui/Shell'
import { StatusBadge } from '../ui/StatusBadge'
import { Card } from '../ui/Table'
import { span } from '../ui/time'
import CompareModelButton from './CompareModelButton'
import { Progress } from './Progress'
import { RateChart } from './RateBar'
import { hasOtherText, isRewording } from './report'

type Turn = Schemas['ModelComparison']['turns'][number]

const SHOWN_TURNS = 25

/** Shows how often another model chooses the tool calls that a thread recorded. */
export default function ModelComparisonPage() {
  const { id } = useParams({ strict: false }) as { id: string }
  const { data, error } = useSuspenseQuery({
    ...read('/v1/model-comparisons/{id}', { path: { id } }), refetchInterval: ({ state }) => state.data?.status === 'running' && 1_500,
  })
  const { thread, model, status, detail, counts, agreement, toolAgreement, recorded, candidate, turns, omittedTurns = 0 } = data
  const agreed = counts.same + counts.reworded
  const answered = agreed + counts.different
  const title = status === 'running' ? `Comparing ${model}`
    : answered === 0 ? `${model} answered no turn` : !toolAgreement ? `Neither the recording nor ${model} called a tool`
    : `${model} agrees in ${agreed.toLocaleString('en')} of ${countOf(answered + counts.error, 'turn')}`
  const cancel = () => unwrap(gateway.POST('/v1/model-comparisons/{id}/cancel', { params: { path: { id } } }))
  const caveat = recorded.cachedTurns ? { caveat: `The recording has ${countOf(recorded.cachedTurns, 'turn')} that a cache answered, at no cost and in no time.` } : {}
  const skipped = turns.find(({ outcome }) => outcome === 'skipped')
  return (
    <Page wide title={<FocusTarget key={`${id} ${status === 'cancelled'}`}>{title}</FocusTarget>}
      lead={<>Every turn gets the recorded history of <Link to="/threads/$id" params={{ id: thread }}>the thread</Link>, so this does not show where the model would have gone after a difference.</>}
      actions={status === 'running'
        ? <ActionDialog button="Cancel comparison …" title="Cancel this comparison?" act="Cancel comparison" stop send={cancel}><p>The remaining turns are skipped.</p></ActionDialog>
        : <CompareModelButton thread={thread} label="Try another model …" />}>
      <RefreshError error={error} />
      {(status === 'cancelled' || status === 'interrupted') && <Notice>The comparison was {status}. {detail}</Notice>}
      {status === 'completed' && skipped && <Notice>The comparison skipped {countOf(counts.skipped, 'turn')}. {skipped.detail}</Notice>}
      {omittedTurns > 0 && <Notice>The comparison leaves out the last {countOf(omittedTurns, 'turn')} of the thread. Raise “Most turns” to include more.</Notice>}
      {status !== 'running' && answered > 0 && !toolAgreement && <Notice>Only tool calls are compared, so the agreement says nothing about this thread. Read the replies instead.</Notice>}
      <div className={replayCss.cards}>
        <Card title="Agreement" lead="A turn agrees if the tool calls are the same or only reworded. Two replies without a tool call agree. The band is the 95% interval.">
          <Progress label="Turns that have been compared" shares={[
            { label: counts.reworded > 0 ? `in agreement (${counts.reworded} reworded)` : 'in agreement', count: agreed, tone: 'good' },
            { label: 'different', count: counts.different, tone: 'bad' },
            { label: 'with an error', count: counts.error, tone: 'warning' }, { label: 'skipped', count: counts.skipped, tone: 'neutral' }, { label: 'remaining', count: counts.pending },
          ]} />
          <RateChart label="Agreement" rows={[{ key: 'all', name: 'All turns', rate: agreement }, { key: 'tools', name: 'Turns with a tool call', rate: toolAgreement }]} />
        </Card>
        {answered > 0 && <Measures other="This model" measures={[
          { name: 'Cost', recorded: recorded.costMicros, now: candidate.costMicros, format: cost, ...caveat },
          { name: 'Total time', recorded: recorded.latencyMs, now: candidate.latencyMs, format: span, ...caveat },
          { name: 'Median turn', recorded: recorded.medianLatencyMs, now: candidate.medianLatencyMs, format: span, ...caveat },
        ]} />}
      </div>
      <DifferingTurns key={id} turns={turns} />
    </Page>
  )
}

function DifferingTurns({ turns }: { turns: Turn[] }) {
  const [limit, setLimit] = useState(SHOWN_TURNS)
  const differing = ['different', 'error', 'reworded'].flatMap((kind) => turns.filter(({ outcome }) => outcome === kind)).concat(turns.filter(hasOtherText))
  return differing.length > 0 && (
    <section className={replayCss.steps}>
      <div className={replayCss.bar}><div><h2>Turns that differ</h2></div><p aria-hidden><b>Recording</b><b>This model</b></p></div>
      <ol>
        {differing.slice(0, limit).map((turn) => (
          <li key={turn.turn} className={replayCss.row}>
            <h3>
              Turn {turn.turn}{' '}
              <span className={replayCss.status}>
                {turn.outcome === 'reworded' || turn.outcome === 'same' ? <span className={replayCss.tag}>{turn.outcome === 'same' ? 'Another text, counted as agreement' : 'Reworded'}</span>
                  : <StatusBadge state={turn.outcome === 'error' ? 'caution' : 'failed'} word={turn.outcome === 'error' ? 'Error' : 'Different'} small />}
              </span>
            </h3>
            <Reply turn={turn} side="recorded" />
            <Reply turn={turn} side="replayed" />
          </li>
        ))}
      </ol>
      {differing.length > limit && <Button onPress={() => setLimit(limit * 4)}>Show more</Button>}
    </section>
  )
}

function Reply({ turn: { recorded, candidate, detail, outcome }, side }: { turn: Turn; side: Side }) {
  const [own, other] = side === 'recorded' ? [recorded, candidate] : [candidate, recorded]
  const unpaired = [...other?.toolCalls ?? []]
  return (
    <div className={replayCss.cell}>
      <p className={replayCss.side}>{side === 'recorded' ? 'Recording' : 'This model'}</p>
      {!own && side === 'replayed' && <p className={replayCss.error}>{detail}</p>}
      {own?.text && <MarkedText text={own.text} other={other?.text ?? own.text} />}
      {own?.toolCalls.length === 0 && outcome !== 'same' && <p className={own.text && 'quiet'}>The reply has no tool call.</p>}
      {own && !own.text && outcome === 'same' && <p className="quiet">The reply is empty.</p>}
      {own?.toolCalls.map((call, i) => {
        const at = unpaired.findIndex(({ name }) => name === call.name)
        const [counterpart = call] = at < 0 ? [] : unpaired.splice(at, 1)
        const [before, after] = side === 'recorded' ? [call, counterpart] : [counterpart, call]
        const fields = pairFields(before.arguments, after.arguments, [{ kind: 'wording', path: '' }])
          .map((field) => (field.change && outcome === 'different' && !isRewording(field.recorded, field.replayed) ? { ...field, change: 'value' as const } : field))
        return <div key={i}><code><b>{call.name}</b></code><CallFields fields={fields} side={side} unlabelled /></div>
      })}
      {own && <p className="quiet">{[own.model, own.cached && 'from a cache', own.costMicros !== undefined && cost(own.costMicros), span(own.latencyMs)].filter(Boolean).join(' · ')}</p>}
    </div>
  )
}
