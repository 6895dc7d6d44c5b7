import { useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { read } from '../api/gateway'
import { StatusBadge } from '../ui/StatusBadge'
import { moment } from '../ui/time'
import css from './ApprovalsPage.module.css'
import { name, summarizeArguments, type Approval } from './decision'

const SHOWN = 5

/** Lists the most recent decisions of all approvers. */
export function RecentDecisions() {
  const approved = useQuery(read('/v1/approvals', { query: { status: 'approved', limit: SHOWN } })).data?.items ?? []
  const rejected = useQuery(read('/v1/approvals', { query: { status: 'rejected', limit: SHOWN } })).data?.items ?? []
  const at = ({ decisions }: Approval) => decisions.at(-1)?.at ?? ''
  const last = [...approved, ...rejected].sort((a, b) => at(b).localeCompare(at(a))).slice(0, SHOWN)
  if (last.length === 0) return null
  return (
    <>
      <h2 className={css.past}>Recently decided</h2>
      <ul className={css.was}>{last.map((approval) => <Decision key={approval.id} approval={approval} />)}</ul>
    </>
  )
}

/** An approval does not mean that the call succeeded, so a run that failed afterwards is marked. */
function Decision({ approval }: { approval: Approval }) {
  const approved = approval.status === 'approved'
  const run = useQuery({ ...read('/v1/runs/{id}', { path: { id: approval.run } }), enabled: approved, retry: false }).data
  const failed = approved && run?.status === 'faulted'
  const last = approval.decisions.at(-1)
  return (
    <li>
      <div aria-hidden><StatusBadge state={failed ? 'caution' : approved ? 'done' : 'failed'} word="" small /></div>
      <p>
        <Link to="/approvals/$id" params={{ id: approval.id }}>{approval.title}</Link>
        <span className={css.summary}>{summarizeArguments(approval)}</span>
        <span>{last ? `${name(last.by)} ${approval.status}, ${moment(last.at)}` : approval.status}</span>
        {failed && <span>The run failed afterwards.</span>}
      </p>
    </li>
  )
}
