import { useState } from 'react'
import { cost } from '../conversation/usage'
import { Button } from '../ui/Button'
import { withVisibleCodes } from '../ui/invisible'
import { StatusBadge } from '../ui/StatusBadge'
import { Card } from '../ui/Table'
import { span } from '../ui/time'
import { badgeOf, describeDelta, verdictOfStep, type Comparison } from './comparison'
import css from './Replay.module.css'

const SHOWN_DIFFERENCES = 8

/** Lists the calls that differ, with those that decide the verdict first. Texts have a list of their own. */
export function Differences({ comparison, show }: { comparison: Comparison; show: (step: number) => void }) {
  const { effects, reads, reworded, steps, texts, excluded } = comparison
  const [limit, setLimit] = useState(SHOWN_DIFFERENCES)
  const inOrder = ({ added, missing, changed }: Comparison['effects']) => [...added, ...missing, ...changed].sort((a, b) => a.step - b.step)
  const all = [...inOrder(effects), ...reworded, ...inOrder(reads)].filter(({ step }) => !verdictOfStep(comparison, step))
  return (
    <Card title="Differences" lead={inOrder(reads).length > 0 && 'Differing reads do not affect the verdict.'}>
      {all.length === 0 ? <p>No tool call differs{texts.some(({ step }) => step !== undefined) && ' in anything but its texts'}.</p> : (
        <ul className={css.differences}>
          {all.slice(0, limit).map(({ step, kind, tool, summary, changes }) => {
            const { state, word } = badgeOf(steps[step]!)
            return (
              <li key={step}>
                {state === 'skipped' ? <span className={css.tag}>{word}</span> : <StatusBadge state={state} word={`${word} ${steps[step]!.effect ? 'effect' : 'read'}`} small />}
                <p>{withVisibleCodes(kind === 'reworded' ? `The call of ${tool} has other words in ${changes.map(({ path }) => path.slice(1) || 'its input').join(', ')}.` : summary)}</p>
                <button type="button" className={css.link} onClick={() => show(step)}>Step {step + 1}</button>
              </li>
            )
          })}
        </ul>
      )}
      {all.length > limit && <Button onPress={() => setLimit(limit * 10)}>Show more ({(all.length - limit).toLocaleString('en')})</Button>}
      {excluded.length > 0 && <p className="quiet">Excluded from the comparison: {withVisibleCodes(excluded.join(', '))}.</p>}
    </Card>
  )
}

export interface Measure { name: string; recorded: number | undefined; now: number | undefined; format: (amount: number) => string; /** Says why the amounts cannot be compared. */ caveat?: string | undefined }

/** Compares amounts with the recorded ones. An absent amount is a cost without a price. */
export function Measures({ other, measures }: { other: string; measures: Measure[] }) {
  return (
    <Card title="Cost and latency" lead={measures.find(({ caveat }) => caveat)?.caveat}>
      <table className={css.measures}>
        <caption className="hidden">Cost and latency</caption>
        <thead><tr><th scope="col"><span className="hidden">Measure</span></th><th scope="col">Recording</th><th scope="col">{other}</th><th scope="col">Change</th></tr></thead>
        <tbody>
          {measures.map(({ name, recorded, now, format, caveat }) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              {[recorded, now].map((amount, i) => <td key={i} className="figures">{amount === undefined ? 'no price' : format(amount)}</td>)}
              <td>{caveat ? 'Not comparable' : recorded === undefined || now === undefined ? 'Unknown' : describeDelta(recorded, now)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Card>
  )
}

export const measuresOf = ({ cost: spent, latency, steps }: Comparison): Measure[] => [
  { name: 'Model cost', recorded: spent.recordedMicros, now: spent.replayedMicros, format: cost },
  { name: 'Model time', recorded: latency.recordedModelMs, now: latency.replayedModelMs, format: span },
  { name: 'Duration', recorded: latency.recordedMs, now: latency.replayedMs, format: span,
    caveat: steps.some(({ recorded }) => recorded?.approval && recorded.approval.decision !== 'granted') ? 'The recording’s duration includes waiting for approvals.' : undefined },
]
