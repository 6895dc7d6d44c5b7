import { memo, useMemo, useState, type ReactNode } from 'react'
import type { Schemas } from '../api/gateway'
import { cost } from '../conversation/usage'
import { StatusBadge } from '../ui/StatusBadge'
import { span } from '../ui/time'
import { Raw } from '../ui/Value'
import { heading, joinWords } from '../workflow/names'
import { CallFields, type Side } from './CallFields'
import { badgeOf, describeCallChange, pairFields, TEXT_BADGES, type Field, type Row, type Verdict } from './comparison'
import { MarkedText } from './MarkedText'
import css from './Replay.module.css'

type Step = Schemas['ComparedStep']

export const SIDES: Record<Side, string> = { recorded: 'Recording', replayed: 'Replay' }

const MATCHES = { exact: '', similar: 'Answered by a similar recorded call', 'stand-in': 'Answered by a stand-in', missing: 'The recording has no answer, so the call failed' }
const DECISIONS: Record<string, string> = {
  approved: 'Approved', rejected: 'Rejected', expired: 'The approval expired', granted: 'Approved by a standing grant', open: 'Needs an approval that was not decided',
}
const UNRECORDED_APPROVAL = 'The call failed because it is not in the recording. Outside a replay, it would wait for an approval.'
const SHOWN_MESSAGES = 4

/** One step of the recording beside its counterpart in the replay. */
export const StepRow = memo(function StepRow({ row, index, verdict, isFirstDivergence, isCurrent }: { row: Row; index: number; verdict: Verdict | undefined; isFirstDivergence: boolean; isCurrent: boolean }) {
  const { kind, status, effect, recorded, replayed, changes = [] } = row
  const step = (replayed ?? recorded)!
  const fields = useMemo(() => pairFields(row.recorded?.arguments, row.replayed?.arguments, row.changes?.map((change) => (verdict ? { ...change, kind: 'wording' } : change))), [row, verdict])
  const badge = verdict ? TEXT_BADGES[verdict] : badgeOf(row)
  const contentOf = (it?: Step) => JSON.stringify([it?.messages, it?.error])
  const cell = (side: Side, own?: Step, other?: Step) => (
    <div className={css.cell} data-side={side} data-empty={!own || undefined}>
      <p className={css.side}>{SIDES[side]}</p>
      {!own ? <p className="quiet">The {SIDES[side].toLowerCase()} does not make this call.</p>
        : kind === 'model' ? <ModelCall step={own} other={other} /> : <ToolCall step={own} fields={fields} side={side} />}
      {own?.error && own.match !== 'missing' && <p className={css.error}><MarkedText text={own.error} /></p>}
    </div>
  )
  return (
    <li className={css.row} data-row={index} data-state={badge.state} data-equal={(status === 'same' && contentOf(recorded) === contentOf(replayed)) || undefined}
      tabIndex={-1} aria-current={isCurrent || undefined} aria-labelledby={`step-${index}`}>
      <h3 id={`step-${index}`}>
        <span className="quiet">{index + 1}</span>{' '}
        {kind === 'tool' ? <code>{step.tool}</code> : <span>Model call</span>}{' '}
        <span className="quiet">{[kind === 'tool' && (effect ? 'effect' : 'read'), step.local && 'local tool', step.agent && `by ${step.agent}`].filter(Boolean).join(', ')}</span>{' '}
        <span className={css.status}>
          {isFirstDivergence && <b>First divergence </b>}
          {badge.state === 'skipped' ? <span className={status === 'same' ? 'quiet' : css.tag}>{badge.word}</span> : <StatusBadge {...badge} small />}
        </span>
      </h3>
      {changes.map(describeCallChange).filter(Boolean).map((text) => <p key={text} className={css.cause}>{text}</p>)}
      {cell('recorded', recorded, replayed)}
      {cell('replayed', replayed, recorded)}
    </li>
  )
})

function ModelCall({ step: { messages = [], text, toolCalls = [], model, costMicros, latencyMs, match }, other }: { step: Step; other?: Step | undefined }) {
  const shown = messages.map(({ role, text: content }, i) => {
    const counterpart = other?.messages?.[i]?.role === role ? other.messages[i].text : undefined
    const body = <MarkedText text={content} other={counterpart} />
    return role === 'system' || role === 'developer'
      ? <Details key={i} summary={`System prompt${other && counterpart !== content ? ' (differs)' : ''}`}>{body}</Details>
      : <p key={i} className={css.message} data-role={role}><b>{heading(role)}</b> {body}</p>
  })
  return (
    <>
      {shown.length > SHOWN_MESSAGES && <Details summary={`Earlier messages (${shown.length - SHOWN_MESSAGES})`}>{shown.slice(0, -SHOWN_MESSAGES)}</Details>}
      {shown.slice(-SHOWN_MESSAGES)}
      {text && <p className={css.message}><b>Reply</b> <MarkedText text={text} other={other?.text || undefined} /></p>}
      {toolCalls.length > 0 && (
        <Details summary={`Asks for ${joinWords(toolCalls.map(({ name }) => name))}`}>{toolCalls.map((call, i) => <Raw key={i} value={call} />)}</Details>
      )}
      <p className="quiet">{[model, !!costMicros && cost(costMicros), span(latencyMs), match && MATCHES[match]].filter(Boolean).join(' · ')}</p>
    </>
  )
}

function ToolCall({ step: { approval, refusedBy, match, result }, fields, side }: { step: Step; fields: Field[]; side: Side }) {
  const notes = approval?.decision === 'open' && match === 'missing' && !refusedBy ? [UNRECORDED_APPROVAL]
    : [approval && (DECISIONS[approval.decision] ?? `Approval: ${approval.decision}`), refusedBy && `Denied by ${refusedBy}`, match && MATCHES[match]].filter(Boolean)
  return (
    <>
      <CallFields fields={fields} side={side} />
      {notes.length > 0 && <p className="quiet">{notes.join(' · ')}</p>}
      {approval?.edited !== undefined && <Details summary="Arguments as the approver changed them"><Raw value={approval.edited} /></Details>}
      {result !== undefined && <Details summary="Result"><Raw value={result} /></Details>}
    </>
  )
}

/** A collapsed section whose content is rendered only when it is open. */
function Details({ summary, children }: { summary: string; children: ReactNode }) {
  const [open, setOpen] = useState(false)
  return <details className={css.details} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}><summary>{summary}</summary>{open && <div>{children}</div>}</details>
}
