import { CheckInput } from '../forms/inputs'
import { modelChoices, routeChoices } from '../models/modelCatalog'
import { useModelCatalog } from '../models/useModelCatalog'
import { Picker, type Choice } from '../ui/Picker'

export interface ReplayOptions { model: string; liveReads: boolean }

export const DEFAULT_OPTIONS: ReplayOptions = { model: 'live', liveReads: false }

const MODES: Choice[] = [
  { value: 'live', label: 'Its own model', description: 'Tests a changed prompt. The calls are paid for.' },
  { value: 'recorded', label: 'The recorded replies', description: 'Tests changed steps and policies, at no cost.' },
]

/** Chooses what answers the model calls of a replay, and the reads that its recording lacks. */
export function ReplayModelFields({ value, onChange }: { value: ReplayOptions; onChange: (value: ReplayOptions) => void }) {
  const catalog = useModelCatalog()
  return (
    <>
      <Picker label="Model" allowCustom options={[...MODES, ...routeChoices(catalog), ...modelChoices(catalog)]} value={value.model}
        onChange={(model) => onChange({ ...value, model: model || 'live' })} />
      <CheckInput checked={value.liveReads} onChange={(liveReads) => onChange({ ...value, liveReads })}>Execute reading tools if the recording has no answer</CheckInput>
    </>
  )
}

/** Chooses the model or route that gives an opinion. */
export function JudgePicker({ label, hint, value, onChange }: { label: string; hint?: string; value: string; onChange: (value: string) => void }) {
  const catalog = useModelCatalog()
  return <Picker label={label} hint={hint} allowCustom options={[...routeChoices(catalog), ...modelChoices(catalog)]} value={value} onChange={onChange} />
}
