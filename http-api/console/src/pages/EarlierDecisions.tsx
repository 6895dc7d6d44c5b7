import { withVisibleCodes } from '../ui/invisible'
import { moment } from '../ui/time'
import { Value } from '../ui/Value'
import { heading } from '../workflow/names'
import css from './ApprovalsPage.module.css'
import { changes, name, requestDetails, votes, type Approval, type Arguments } from './decision'

/** Lists the votes on this request and on earlier attempts of its call, and what an approver has changed. */
export function EarlierDecisions({ approval }: { approval: Approval }) {
  const { earlierDecisions = [], requestedArguments } = requestDetails(approval)
  const all = [...earlierDecisions, ...approval.decisions]
  const edits = requestedArguments ? changes(requestedArguments, approval.arguments as Arguments) : []
  if (all.length + edits.length === 0) return null
  return (
    <section>
      <h3>{approval.status === 'open' ? 'Earlier decisions' : 'Decisions'}</h3>
      <ul className={css.why}>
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
        {edits.map(({ name: key, was, is }) => (
          <li key={key}>
            {heading(key)} was changed from <Value value={was} /> to <Value value={is} />.
          </li>
        ))}
      </ul>
    </section>
  )
}
