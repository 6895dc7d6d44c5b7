import { useApproverChoices, useChannelChoices } from '../forms/useChoices'
import { MultiPicker } from '../ui/Picker'
import css from './Form.module.css'

interface Props { label: string; values: string[]; onChange: (values: string[]) => void }

/** Chooses the roles and users that may decide an approval step. */
export function ApproverPicker(props: Props) {
  return <div className={css.picker}><MultiPicker {...props} options={useApproverChoices()} allowCustom hint="Choose, or type role:NAME or user:NAME." /></div>
}

/** Chooses among the arguments of a call. */
export function ArgumentPicker({ names, ...props }: Props & { names: string[] }) {
  return <div className={css.picker}><MultiPicker {...props} options={names.map((value) => ({ value }))} allowCustom hint="The call is sent with the approver’s values." /></div>
}

/** Chooses the channels that an approval step notifies. */
export function ChannelPicker(props: Props) {
  return <div className={css.picker}><MultiPicker {...props} options={useChannelChoices()} allowCustom empty="There is no channel yet. An administrator creates one under Settings." /></div>
}
