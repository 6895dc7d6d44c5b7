import { useState } from 'react'
import { useList } from '../api/lists'
import { FieldRow, MoreFields, SelectInput, TextInput } from '../forms/inputs'
import { MultiPicker } from '../ui/Picker'
import css from './Models.module.css'
import type { ConditionDraft } from './routeConditions'

const presenceOptions = (noun: string) => ({ '': 'Any request', with: `Only with ${noun}`, without: `Only without ${noun}` })

/** Edits the conditions of one model of a route. The fields start collapsed if the model has none. */
export function RouteConditionFields({ draft, onChange }: { draft: ConditionDraft; onChange: (draft: ConditionDraft) => void }) {
  const [hadConditions] = useState(() => Object.values(draft).some(({ length }) => length > 0))
  const principals = [...new Set(useList('/v1/keys', 'admin:key:read').map(({ principal }) => principal))]
  const set = <K extends keyof ConditionDraft>(key: K) => (value: ConditionDraft[K]) => onChange({ ...draft, [key]: value })
  return (
    <div className={css.conditions}>
      <MoreFields title="Use this model only for some requests" open={hadConditions}>
        <FieldRow>
          <TextInput label="Fewest input tokens" kind="number" value={draft.minInputTokens} onChange={set('minInputTokens')} />
          <TextInput label="Most input tokens" kind="number" value={draft.maxInputTokens} onChange={set('maxInputTokens')} />
        </FieldRow>
        <FieldRow>
          <SelectInput label="Tools" value={draft.tools} options={presenceOptions('tools')} onChange={set('tools')} />
          <SelectInput label="Images" value={draft.images} options={presenceOptions('images')} onChange={set('images')} />
        </FieldRow>
        <MultiPicker label="Callers" optional allowCustom options={principals} values={draft.callers} onChange={set('callers')}
          hint="Principals, or patterns such as service:support/*. A request must meet every condition." />
      </MoreFields>
    </div>
  )
}
