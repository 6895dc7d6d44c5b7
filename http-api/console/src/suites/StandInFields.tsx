import formCss from '../forms/Forms.module.css'
import { SelectInput, TextInput } from '../forms/inputs'
import { Button } from '../ui/Button'
import { Add, Delete } from '../ui/icons'
import { keepFocusNear } from './keepFocusNear'
import { ANSWERS, EMPTY_STAND_IN, type StandInDraft } from './standIns'
import css from './Suites.module.css'
import { ToolCallFields } from './ToolCallFields'

const MAX_STAND_INS = 200

/** Edits the stand-ins of a case. */
export function StandInFields({ standIns, onChange }: { standIns: StandInDraft[]; onChange: (standIns: StandInDraft[]) => void }) {
  return (
    <div className={css.items}>
      {standIns.map((standIn, i) => {
        const set = (change: Partial<StandInDraft>) => onChange(standIns.with(i, { ...standIn, ...change }))
        return (
          <div key={i} role="group" aria-label={`Stand-in ${i + 1}`} className={formCss.item}>
            <ToolCallFields call={standIn} set={set} />
            <SelectInput label="Answer" value={standIn.answer} options={ANSWERS} onChange={(answer) => set({ answer })} />
            {standIn.answer === 'result'
              ? <TextInput label="Result" kind="code" rows={3} value={standIn.result} onChange={(result) => set({ result })} hint="JSON or plain text." />
              : <TextInput label="Error" rows={2} value={standIn.error} onChange={(error) => set({ error })} />}
            <Button look="quiet" onPress={({ target }) => { keepFocusNear(target); onChange(standIns.toSpliced(i, 1)) }}><Delete size={15} aria-hidden />Remove stand-in {i + 1}</Button>
          </div>
        )
      })}
      {standIns.length < MAX_STAND_INS && <div><Button data-adds onPress={() => onChange([...standIns, EMPTY_STAND_IN])}><Add size={15} aria-hidden />Add stand-in</Button></div>}
    </div>
  )
}
