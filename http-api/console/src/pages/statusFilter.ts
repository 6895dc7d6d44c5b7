import type { ListValues } from '../ui/listState'

type StatusFilter = Partial<Record<'status' | 'waitingFor' | 'hidden', string>>

const needsPerson = ({ status, waitingFor }: StatusFilter) => waitingFor !== undefined || status === 'suspended'

/** Returns the filter for a selected status. Runs that need a person always include standalone calls. Other statuses include them if the user asked for them. */
export function selectStatus(before: StatusFilter, selected: StatusFilter): StatusFilter {
  const { status, waitingFor } = selected
  const hidden = needsPerson(selected) || (before.hidden === 'true' && !needsPerson(before))
  // A run can wait in one branch while another branch is running, so `waitingFor` replaces the status.
  return { status: waitingFor ? undefined : status, waitingFor, hidden: hidden ? 'true' : undefined }
}

export const AWAITING_APPROVAL = selectStatus({}, { waitingFor: 'approval' })

/** Trials would push real work out of the list, so they are hidden unless the user searches, or chooses a status whose count includes them. */
export const showsTrials = ({ trials, q, label, status }: ListValues): boolean =>
  (trials === undefined ? !!q || !!label || (!!status && status !== 'completed' && status !== 'cancelled') : trials === 'true')
