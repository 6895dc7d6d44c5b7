import { useEffect, useRef, useState, type KeyboardEvent, type ReactNode } from 'react'
import { Button } from '../ui/Button'
import { Notice } from '../ui/Notice'
import { Page } from '../ui/Shell'
import { StatusBadge } from '../ui/StatusBadge'
import { Card } from '../ui/Table'
import { CallFields } from './CallFields'
import { describeEffects, describeVerdict, pairFields, verdictOfStep, type Comparison } from './comparison'
import { Differences, Measures, measuresOf } from './ComparisonSummary'
import css from './Replay.module.css'
import { SIDES, StepRow } from './StepRow'
import { TextReview, type Decide } from './TextReview'

/** A long comparison shows the steps around the chosen one, and this many more on request. */
const MORE_STEPS = 200

const windowAround = (step: number) => ({ from: step < 30 ? 0 : step - 20, to: step + 40 })

interface ComparisonViewProps {
  comparison: Comparison
  /** Whether the replay can still make calls. The verdict is then provisional. */
  isOpen: boolean
  about: ReactNode
  actions: ReactNode
  /** Absent if the user may not decide texts. */
  decide?: Decide | undefined
  children?: ReactNode
}

/** Shows a replay beside its recording, and opens at the first divergence. */
export function ComparisonView({ comparison, isOpen, about, actions, decide, children }: ComparisonViewProps) {
  const { texts, steps } = comparison
  const firstDivergence = comparison.verdict === 'different' ? comparison.firstDivergence : undefined
  // The list of texts says more than this warning.
  const warnings = comparison.warnings.filter(({ code }) => code !== 'texts-not-checked')
  // A new object makes the page scroll again, even to the same step.
  const [current, setCurrent] = useState<{ step: number; keepsFocus?: boolean } | undefined>(firstDivergence && { step: firstDivergence.step })
  const [{ from, to }, setRange] = useState(windowAround(firstDivergence?.step ?? 0))
  const list = useRef<HTMLOListElement>(null)
  const summary = useRef<HTMLDivElement>(null)
  const show = (step: number, keepsFocus = false) => {
    if (step < from || step >= to) setRange(windowAround(step))
    setCurrent({ step, keepsFocus })
  }
  useEffect(() => {
    // The router resets the scroll position after a navigation, so this waits for the next frame.
    const frame = requestAnimationFrame(() => {
      const row = current && list.current?.querySelector<HTMLElement>(`[data-row="${current.step}"]`)
      row?.scrollIntoView({ block: row.offsetHeight > innerHeight / 2 ? 'start' : 'center' })
      if (!current?.keepsFocus) row?.focus({ preventScroll: true })
    })
    return () => cancelAnimationFrame(frame)
  }, [current])
  const differing = steps.flatMap(({ kind, status }, i) => (kind === 'tool' && status !== 'same' ? [i] : []))
  const previous = differing.findLast((step) => step < (current?.step ?? 0))
  const next = differing.find((step) => step > (current?.step ?? -1))
  const position = differing.indexOf(current?.step ?? -1)
  // A button keeps the focus, so that it can be pressed again, unless this press disables it.
  const showPrevious = () => show(previous!, previous !== differing[0])
  const showNext = () => show(next!, next !== differing.at(-1))
  const moveByKey = ({ key, ctrlKey, metaKey, altKey }: KeyboardEvent) => {
    const step = { n: next, p: previous }[key.toLowerCase()]
    if (step !== undefined && !ctrlKey && !metaKey && !altKey) show(step)
  }
  const verdict = describeVerdict(comparison)
  const soFar = isOpen ? ' so far' : ''
  return (
    <Page wide title={verdict.title + soFar} lead={<>{describeEffects(comparison)} {about}</>} actions={actions}>
      <div ref={summary} tabIndex={-1} className={css.summary}>
        {isOpen && <Notice>The replay has not ended, so the calls that it has not made yet count as missing.</Notice>}
        {warnings.map(({ code, message }) => <Notice key={code + message}>{message}</Notice>)}
        {children}
        {comparison.answer && !texts.some(({ tool, path }) => tool === 'final:answer' && !path) && <ChangedAnswer answer={comparison.answer} />}
        {texts.length > 0 && <TextReview texts={texts} decide={decide} show={show} />}
        <div className={css.cards}>
          <Differences comparison={comparison} show={show} />
          <Measures other="Replay" measures={measuresOf(comparison)} />
        </div>
      </div>
      {/* The shortcuts apply only while the focus is in this section. */}
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-element-interactions */}
      <section className={css.steps} aria-labelledby="compared-steps" onKeyDown={moveByKey}>
        <h2 id="compared-steps" className="hidden">Steps</h2>
        <div className={css.bar}>
          <div>
            <StatusBadge state={isOpen ? 'running' : verdict.state} word={verdict.word + soFar} />
            <button type="button" className={css.link} onClick={() => { scrollTo(0, 0); summary.current?.focus({ preventScroll: true }) }}>
              {warnings.length === 0 ? 'Summary' : `Summary and ${warnings.length === 1 ? '1 warning' : `${warnings.length} warnings`}`}
            </button>
            {differing.length > 0 && (
              <span className={css.moves}>
                <span className={css.position}>
                  <span role="status">{position >= 0 && `Difference ${position + 1} of ${differing.length}, in step ${current!.step + 1}.`}</span>
                  {differing.length > 1 && <> Press <kbd>N</kbd> for the next and <kbd>P</kbd> for the previous one.</>}
                </span>
                <Button aria-label="Previous difference" isDisabled={previous === undefined} onPress={showPrevious}>Previous</Button>
                <Button aria-label="Next difference" isDisabled={next === undefined} onPress={showNext}>Next difference</Button>
              </span>
            )}
          </div>
          <p aria-hidden><b>{SIDES.recorded}</b><b>{SIDES.replayed}</b></p>
        </div>
        {steps.length === 0 && <p className={css.none}>Neither side has made a call.</p>}
        {from > 0 && <Button look="quiet" onPress={() => { setRange({ from: Math.max(0, from - MORE_STEPS), to }); setCurrent({ step: from - 1 }) }}>Show earlier steps ({from.toLocaleString('en')})</Button>}
        <ol ref={list} aria-label="Steps of the recording and the replay">
          {steps.slice(from, to).map((row, i) => (
            <StepRow key={from + i} row={row} index={from + i} verdict={verdictOfStep(comparison, from + i)} isFirstDivergence={from + i === firstDivergence?.step} isCurrent={from + i === current?.step} />
          ))}
        </ol>
        {to < steps.length && <Button look="quiet" onPress={() => { setRange({ from, to: to + MORE_STEPS }); setCurrent({ step: to }) }}>Show later steps ({(steps.length - to).toLocaleString('en')})</Button>}
      </section>
    </Page>
  )
}

/** Shows a final answer whose values differ. One that differs in its text is among the texts. */
function ChangedAnswer({ answer: { recorded, replayed } }: { answer: NonNullable<Comparison['answer']> }) {
  const fields = pairFields(recorded, replayed, [{ kind: 'value', path: '' }])
  return (
    <Card title="The final answer has changed">
      <div className={css.pair}>{(['recorded', 'replayed'] as const).map((side) => <div key={side} className={css.message}><b>{SIDES[side]}</b><CallFields fields={fields} side={side} /></div>)}</div>
    </Card>
  )
}
