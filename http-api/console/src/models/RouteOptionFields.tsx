import { useState } from 'react'
import { MoreFields, TextInput } from '../forms/inputs'
import css from './Models.module.css'
import type { OptionDraft } from './routeOptions'

/** Edits the parameters and headers of one model of a route. The fields start collapsed if the model has none. */
export function RouteOptionFields({ draft, onChange }: { draft: OptionDraft; onChange: (draft: OptionDraft) => void }) {
  const [hadOptions] = useState(() => Object.values(draft).some((text) => text !== ''))
  const set = (key: keyof OptionDraft) => (value: string) => onChange({ ...draft, [key]: value })
  return (
    <div className={css.conditions}>
      <MoreFields title="Parameters and headers" open={hadOptions}>
        <TextInput label="Parameters" optional kind="code" rows={3} placeholder={'{"temperature": 0.2}'} value={draft.parameters} onChange={set('parameters')}
          hint="They apply to requests that do not set them." />
        <TextInput label="Headers" optional kind="code" rows={2} placeholder="X-Team: search" value={draft.headers} onChange={set('headers')} />
        <TextInput label="Headers from secrets" optional kind="code" rows={2} placeholder="X-Proxy-Key: name-of-secret" value={draft.secretHeaders} onChange={set('secretHeaders')} />
      </MoreFields>
    </div>
  )
}
