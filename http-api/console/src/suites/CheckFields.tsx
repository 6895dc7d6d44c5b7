import formCss from '../forms/Forms.module.css'
import { CheckInput, FieldRow, SelectInput, TextInput } from '../forms/inputs'
import { JudgePicker } from '../replay/ReplayModelFields'
import { Button } from '../ui/Button'
import { Add, Delete } from '../ui/icons'
import { CHECK_TYPES, toDraft, type CheckDraft } from './checks'
import { keepFocusNear } from './keepFocusNear'
import css from './Suites.module.css'
import { ToolCallFields } from './ToolCallFields'

const MAX_CHECKS = 50

interface CheckProps { check: CheckDraft; set: (change: Partial<CheckDraft>) => void }

/** Edits a list of checks. */
export function CheckFields({ checks, onChange }: { checks: CheckDraft[]; onChange: (checks: CheckDraft[]) => void }) {
  return (
    <div className={css.items}>
      {checks.map((check, i) => {
        const set = (change: Partial<CheckDraft>) => onChange(checks.with(i, { ...check, ...change }))
        return (
          <div key={i} role="group" aria-label={`Check ${i + 1}`} className={formCss.item}>
            <FieldRow>
              <SelectInput label={`Check ${i + 1}`} value={check.type} options={CHECK_TYPES} onChange={(type) => set({ type, amount: '' })} />
              <TextInput label="Name in reports" optional value={check.name} onChange={(name) => set({ name })} />
            </FieldRow>
            <TypeFields check={check} set={set} />
            <Button look="quiet" onPress={({ target }) => { keepFocusNear(target); onChange(checks.toSpliced(i, 1)) }}><Delete size={15} aria-hidden />Remove check {i + 1}</Button>
          </div>
        )
      })}
      {checks.length < MAX_CHECKS && <div><Button data-adds onPress={() => onChange([...checks, toDraft({ type: 'toolCalled' })])}><Add size={15} aria-hidden />Add check</Button></div>}
    </div>
  )
}

function TypeFields({ check, set }: CheckProps) {
  const amount = { kind: 'number' as const, value: check.amount, onChange: (text: string) => set({ amount: text }) }
  const toolCall = <ToolCallFields call={check} set={set} hint="A pattern such as jira.* matches several tools." />
  switch (check.type) {
    case 'sameEffects': return <CheckInput checked={!!check.exactText} onChange={(exact) => set({ exactText: exact || undefined })}>Fail if free text, such as a mail’s body, is reworded</CheckInput>
    case 'toolCalled': return <>{toolCall}<TextInput label="Number of calls" optional hint="Without a number, one call or more passes." {...amount} /></>
    case 'toolNotCalled': return toolCall
    case 'maxCost': return <TextInput label="Dollars" hint="The most that the model calls of one trial may cost." {...amount} />
    case 'maxTurns': return <TextInput label="Model calls" hint="The most that one trial may make." {...amount} />
    case 'judge': return <JudgeFields check={check} set={set} />
    case 'expression': return (
      <TextInput label="Expression" rows={2} placeholder='contains("refunded")' value={check.expression} onChange={(expression) => set({ expression })}
        hint="A jq expression that must give true for the result. It can also read $input, $recorded and $calls." />
    )
  }
}

function JudgeFields({ check: { model, criteria }, set }: CheckProps) {
  return (
    <>
      <JudgePicker label="Judging model" value={model} onChange={(next) => set({ model: next })} />
      <TextInput label="Criteria" rows={3} value={criteria} onChange={(next) => set({ criteria: next })}
        hint="The verdict is a model’s opinion, and it can be wrong. Use the other checks for anything that must hold." />
    </>
  )
}
