import { useQuery } from '@tanstack/react-query'
import { read } from '../api/gateway'
import { useApproverChoices, useNameChoices } from '../forms/useChoices'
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
  const { error } = useQuery(read('/v1/channels', { query: { limit: 1 } }))
  const empty = error ? `The channels cannot be listed, so type a channel’s name. ${error.message}` : undefined
  return <div className={css.picker}><MultiPicker {...props} options={useNameChoices('/v1/channels')} allowCustom empty={empty} /></div>
}
