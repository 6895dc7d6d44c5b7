import { Link } from 'react-aria-components'
import { ButtonLink } from '../ui/Button'
import { ExactText } from '../ui/ExactText'
import { withVisibleCodes } from '../ui/invisible'
import { StatusBadge } from '../ui/StatusBadge'
import { Card, Table } from '../ui/Table'
import { timestamp } from '../ui/time'
import { ACTION_KINDS, describeDecision, PLACES, statusOf, type Action, type Reader } from './describe'
import css from './Incidents.module.css'

const runLink = (id: string) => <Link href={`/runs/${encodeURIComponent(id)}`}>{id}</Link>

/** Shows where a thread or run read the content, and what it did afterwards. */
export function ReaderCard({ reader }: { reader: Reader }) {
  const { kind, id, name, caller, namespace, workflow, status, firstRead, actions, moreActions } = reader
  const isThread = kind === 'thread'
  const title = isThread ? `Thread ${name ?? id.slice(0, 8)}` : `Run ${id}`
  const origin = isThread ? `Caller: ${caller}` : `Workflow: ${namespace}/${workflow}, ${status}`
  const href = isThread ? `/threads/${id}?call=${encodeURIComponent(JSON.stringify(firstRead.call))}` : `/runs/${encodeURIComponent(id)}`
  return (
    <Card title={<span className={css.wrap}>{title}</span>} lead={reader.owner?.endUser ? `${origin}. Customer: ${reader.owner.endUser}` : origin}
      actions={<ButtonLink href={href}>Open {kind}</ButtonLink>}>
      <p className={css.wrap}>{PLACES[firstRead.where]}{firstRead.via && <>, the run {runLink(firstRead.via)}</>}, {timestamp(firstRead.at)}.</p>
      {firstRead.excerpt && <ExactText value={firstRead.excerpt} />}
      <Table label={`What ${title} did afterwards`} rows={actions} of={(action) => actions.indexOf(action)} empty="No action followed." columns={[
        { name: 'Action', show: (action) => <><span className={css.wrap}>{withVisibleCodes(action.name)}</span><p className={css.kind}>{ACTION_KINDS[action.kind]}{action.agent && ` by ${action.agent}`}</p></> },
        { name: 'Time', show: ({ at }) => timestamp(at) },
        { name: 'Arguments', show: (action) => (action.child ? runLink(action.child) : <code className={css.code}>{withVisibleCodes(String(action.editedArguments ?? action.arguments ?? ''))}</code>) },
        { name: 'Outcome', show: (action) => <ActionOutcome action={action} /> },
      ]} />
      {moreActions && <p className="quiet">There may be more actions. Open the {kind} to see all of them.</p>}
    </Card>
  )
}

function ActionOutcome({ action }: { action: Action }) {
  return (
    <div>
      <StatusBadge small {...statusOf(action)} />
      <p className="quiet">{describeDecision(action)} {action.approval && <Link href={`/approvals/${encodeURIComponent(action.approval)}`}>View the approval</Link>}</p>
    </div>
  )
}
