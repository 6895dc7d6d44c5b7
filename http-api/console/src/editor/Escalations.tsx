import { Button } from '../ui/Button'
import { Add, Delete } from '../ui/icons'
import { iso, time } from '../workflow/duration'
import { Time } from './Choice'
import css from './Form.module.css'
import { ApproverPicker, ChannelPicker } from './NamePickers'

interface Escalation {
  after: unknown
  to: string[]
  notify?: string[]
}

/** Returns whether the form can show these steps. One with a computed time or list is edited as text. */
export const isPlainEscalation = (steps: unknown): steps is Escalation[] =>
  Array.isArray(steps) &&
  steps.every((step) => time(step?.after) && Array.isArray(step.to) && Array.isArray(step.notify ?? []))

/** Edits the approvers that an undecided request gains over time. */
export function Escalations({ steps, save }: { steps: Escalation[]; save: (steps: Escalation[]) => void }) {
  const change = (index: number, part: Partial<Escalation>) => save(steps.with(index, { ...steps[index]!, ...part }))
  return (
    <>
      {steps.map(({ after, to, notify = [] }, index) => (
        <fieldset key={index} className={css.case}>
          <legend>Escalation {index + 1}</legend>
          <Time
            label="If undecided after"
            value={time(after)}
            save={(next) => next && change(index, { after: iso(next) })}
          />
          <ApproverPicker label="Also ask" values={to} onChange={(next) => change(index, { to: next })} />
          <ChannelPicker
            label="Notify them through"
            values={notify}
            onChange={(next) => change(index, { notify: next })}
          />
          <Button look="quiet" onPress={() => save(steps.toSpliced(index, 1))}>
            <Delete size={15} />
            Remove escalation
          </Button>
        </fieldset>
      ))}
      <Button onPress={() => save([...steps, { after: 'PT4H', to: ['role:admin'] }])}>
        <Add size={15} />
        Add escalation
      </Button>
    </>
  )
}
