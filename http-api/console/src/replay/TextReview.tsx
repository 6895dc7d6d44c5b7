import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useId, useRef, useState } from 'react'
import type { Schemas } from '../api/gateway'
import { DialogButton, DialogForm } from '../forms/dialogs'
import { Button } from '../ui/Button'
import { withVisibleCodes } from '../ui/invisible'
import { Notice } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { StatusBadge } from '../ui/StatusBadge'
import { Card } from '../ui/Table'
import { timestamp } from '../ui/time'
import { formatPrincipal } from '../workflow/names'
import { describePlace, TEXT_BADGES, type Comparison, type Text } from './comparison'
import { MarkedText } from './MarkedText'
import css from './Replay.module.css'
import { JudgePicker } from './ReplayModelFields'
import { SIDES } from './StepRow'

/** Sends a decision, or the request to ask a judge, and returns the new comparison. */
export type Decide = (body: Schemas['TextDecisionRequest']) => Promise<Comparison>

const SHOWN_TEXTS = 10

/** Shows the texts that differ side by side. Without `decide`, the user may only read them. */
export function TextReview({ texts, decide, show }: { texts: Text[]; decide?: Decide | undefined; show: (step: number) => void }) {
  const [limit, setLimit] = useState(SHOWN_TEXTS)
  // A text that occurs twice has one decision.
  const all = [...new Map(texts.map((text) => [text.id, text])).values()]
  const open = all.filter(({ verdict }) => verdict === 'undecided').length
  return (
    <Card title="Texts that differ" lead={open === 0 ? 'Every text is decided.' : `${countOf(open, 'text')} ${open === 1 ? 'needs' : 'need'} a decision. Signalbox cannot know whether other words mean the same.`}
      actions={decide && all.some(({ kind }) => kind === 'text') && <DialogButton button="Ask a judge …" look="plain"><JudgeForm decide={decide} /></DialogButton>}>
      <ul className={css.texts}>{all.slice(0, limit).map((text) => <TextPair key={text.id} text={text} decide={decide} show={show} />)}</ul>
      {all.length > limit && <Button onPress={() => setLimit(limit * 10)}>Show more texts ({(all.length - limit).toLocaleString('en')})</Button>}
    </Card>
  )
}

function TextPair({ text, decide, show }: { text: Text; decide?: Decide | undefined; show: (step: number) => void }) {
  const { id, step, recorded, replayed, verdict, decision } = text
  const cache = useQueryClient()
  const title = useId()
  const item = useRef<HTMLLIElement>(null)
  const [reason, setReason] = useState('')
  const send = useMutation({
    mutationFn: (next: Text['verdict']) => decide!({ text: id, verdict: next, reason: reason.trim() || undefined }),
    onSuccess: async (_, next) => {
      setReason('')
      // The button "Undo" may be about to disappear.
      if (next === 'undecided') item.current?.focus()
      await cache.invalidateQueries()
    },
  })
  const button = (next: Text['verdict'], label: string) => (
    <Button look={next === 'undecided' ? 'quiet' : 'plain'} aria-describedby={title} isPending={send.isPending && send.variables === next} onPress={() => { if (!send.isPending) send.mutate(next) }}>{label}</Button>
  )
  return (
    <li ref={item} tabIndex={-1} aria-labelledby={title}>
      <h3>
        <span id={title}>{withVisibleCodes(describePlace(text))}</span>{' '}
        {step !== undefined && <button type="button" className={css.link} onClick={() => show(step)}>Step {step + 1}</button>}{' '}
        <span className={css.status} role="status"><StatusBadge {...TEXT_BADGES[verdict]} small /></span>
      </h3>
      {([[SIDES.recorded, recorded, replayed], [SIDES.replayed, replayed, recorded]] as const).map(([side, own, other]) => (
        <p key={side} className={css.message}><b>{side}</b> {own === '' ? <i>No text</i> : <MarkedText exact whole text={own} other={other} />}</p>
      ))}
      {decision && (
        <p className={css.decision}>
          {decision.judge ? `In the opinion of the model ${decision.judge}, asked by` : 'Decided by'} {formatPrincipal(decision.by)} ({timestamp(decision.at)})
          {decision.reason ? `: ${withVisibleCodes(decision.reason.replaceAll('\n', ' '))}` : '.'}
        </p>
      )}
      {decide && (
        <div className={css.decide}>
          <input aria-label="Reason (optional)" aria-describedby={title} placeholder="Reason (optional)" maxLength={2_000} value={reason} onChange={({ target }) => setReason(target.value)} />
          {button('same', 'Same meaning')}
          {button('different', 'Different')}
          {decision && button('undecided', 'Undo')}
        </div>
      )}
      {send.error && <div className={css.decision}><Notice tone="failure">{send.error.message}</Notice></div>}
    </li>
  )
}

function JudgeForm({ decide }: { decide: Decide }) {
  const [judge, setJudge] = useState('')
  const send = () => {
    if (judge.trim() === '') throw new Error('Fill in “Judge”.')
    return decide({ judge: judge.trim() })
  }
  const outcome = ({ warnings }: Comparison) => {
    const failures = [...new Set(warnings.filter(({ code }) => code === 'judge-failed').map(({ message }) => message))]
    return failures.length > 0 && <Notice><ul>{failures.map((message) => <li key={message}>{message}</li>)}</ul></Notice>
  }
  return (
    <DialogForm title="Ask a judge" act="Ask" send={send} outcome={outcome}>
      <p>A model compares each pair of texts that has no decision. You pay for its calls. It can be wrong, and a person can overrule it.</p>
      <JudgePicker label="Judge" value={judge} onChange={setJudge} />
    </DialogForm>
  )
}
