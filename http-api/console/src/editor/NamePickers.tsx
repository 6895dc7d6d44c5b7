import { useApproverChoices, useNameChoices } from '../forms/useChoices'
import { MultiPicker } from '../ui/Picker'
import css from './Form.module.css'

interface Props { label: string; values: string[]; onChange: (values: string[]) => void }

/** Chooses the roles and users that may decide an approval step. */
export function ApproverPicker(props: Props) {
  return <div className={css.picker}><MultiPicker {...props} options={useApproverChoices()} allowCustom hint="Choose, or type role:NAME or user:NAME." /></div>
}

/** Chooses the channels that an approval step notifies. */
export function ChannelPicker(props: Props) {
  return <div className={css.picker}><MultiPicker {...props} options={useNameChoices('/v1/channels')} allowCustom /></div>
}
