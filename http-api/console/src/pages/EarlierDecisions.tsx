import { withVisibleCodes } from '../ui/invisible'
import { moment } from '../ui/time'
import { Value } from '../ui/Value'
import { heading } from '../workflow/names'
import css from './ApprovalsPage.module.css'
import { changes, name, requestDetails, votes, type Approval, type Arguments } from './decision'

/** Lists the votes on this request and on earlier attempts of its call, and what an approver has changed. */
export function EarlierDecisions({ approval }: { approval: Approval }) {
  const { earlierDecisions = [], requestedArguments, lastEdit, retried } = requestDetails(approval)
  const all = [...earlierDecisions, ...approval.decisions]
  const current = (approval.arguments ?? {}) as Arguments
  const edits: (ReturnType<typeof changes>[number] & { by: string })[] = []
  let left = requestedArguments ?? {}
  for (const { by, arguments: edited } of earlierDecisions) {
    if (!edited) continue
    edits.push(...changes(left, edited).map((it) => ({ ...it, by })))
    left = edited
  }
  const unapproved = requestedArguments && approval.arguments ? changes(left, current) : []
  if (lastEdit) edits.push(...changes(lastEdit.before, current).map((it) => ({ ...it, by: lastEdit.by })))
  if (all.length + edits.length === 0 && !retried) return null
  return (
    <section>
      <h3>{approval.status === 'open' ? 'Earlier decisions' : 'Decisions'}</h3>
      <ul className={css.why}>
        {retried && (
          <li className={css.changed}>The workflow is retrying. An earlier attempt may already have sent this call.</li>
        )}
        {all.map((vote, i) => (
          <li key={i}>
            <b>
              {name(vote.by)} {vote.decision === 'approve' ? 'approved' : 'rejected'}
            </b>{' '}
            {i < earlierDecisions.length
              ? 'an earlier attempt'
              : votes(approval).includes(vote)
                ? 'this request'
                : 'the values before an edit'}{' '}
            ({moment(vote.at)}).
            {vote.reason && <blockquote className={css.request}>{withVisibleCodes(vote.reason)}</blockquote>}
          </li>
        ))}
        {edits.map(({ by, name: key, was, is }, i) => (
          <li key={`edit-${i}`}>
            {name(by)} changed {heading(key)} from <Value value={was} /> to <Value value={is} />.
          </li>
        ))}
        {unapproved.map(({ name: key, was, is }) => (
          <li key={`new-${key}`} className={css.changed}>
            {heading(key)} is now <Value value={is} />, but the earlier approval was for <Value value={was} />.
          </li>
        ))}
      </ul>
    </section>
  )
}
