import { useSuspenseQuery } from '@tanstack/react-query'
import { formatExactJson } from '../api/exactJson'
import type { Schemas } from '../api/gateway'
import { wholeList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { deleteResource, type Seen } from '../api/save'
import { useViewer } from '../api/viewer'
import { ActionDialog } from '../forms/ActionDialog'
import { name } from '../pages/decision'
import { withVisibleCodes } from '../ui/invisible'
import { useNow } from '../ui/now'
import { formatCaller } from '../ui/plainWords'
import { Card, Table, type Column } from '../ui/Table'
import { moment } from '../ui/time'

type Grant = Schemas['Grant']

const REPEAT_PREFIX = 'repeat:'

/** The reason of a grant for repeats names its caller and its call. */
const isRepeat = ({ tool }: Grant) => tool.startsWith(REPEAT_PREFIX)
const toolOf = (grant: Grant) => grant.localTool ?? grant.tool.replace(REPEAT_PREFIX, '')

/** Lists all standing grants or else the user's own, with those that are still valid first. */
export function GrantList({ seesAll }: { seesAll: boolean }) {
  const grants = useSuspenseQuery(wholeList(seesAll ? '/v1/grants' : '/v1/me/grants')).data
  const viewer = useViewer()
  const may = usePermissions()
  const now = useNow()
  const columns: Column<Grant>[] = [
    { name: 'Tool', show: (it) => toolOf(it) + (it.localTool || isRepeat(it) ? ' (local)' : ''), wraps: true },
    {
      name: 'Caller',
      show: (it) =>
        [it.principal && formatCaller(it.principal), it.agent && `the agent ${it.agent}`].filter(Boolean).join(', ') ||
        (isRepeat(it) ? 'One thread' : 'Any caller'),
      wraps: true,
    },
    {
      name: 'Arguments',
      show: (it) =>
        Object.entries(it.arguments).map(([key, schema]) => (
          <div key={key}>{withVisibleCodes(`${key}: ${describeLimit(schema)}`)}</div>
        )),
      wraps: true,
    },
    {
      name: 'Granted by',
      show: (it) => (
        <>
          <div>{name(it.grantedBy ?? '')}</div>
          {it.reason && <div className="quiet">{it.reason}</div>}
        </>
      ),
      wraps: true,
    },
    { name: 'Valid until', show: (it) => (Date.parse(it.until) > now ? moment(it.until) : 'Expired') },
    {
      name: 'Actions',
      acts: true,
      show: (it) =>
        it.grantedBy === viewer.principal && may('approval:decide') ? (
          <Revoke grant={it} path="/v1/me/grants/{name}" />
        ) : (
          may('admin:grant:write') && <Revoke grant={it} path="/v1/grants/{name}" />
        ),
    },
  ]
  return (
    <Card
      title={seesAll ? 'Standing grants' : 'Your standing grants'}
      lead="A grant answers a tool’s own approvers. Policies, guardrails and taint rules still ask, except that a local tool’s grant answers policies."
    >
      <Table
        label="Standing grants"
        columns={columns}
        rows={grants.toSorted((a, b) => Date.parse(b.until) - Date.parse(a.until))}
        of={(it) => it.name!}
        empty="There are no standing grants. An administrator creates one with “Approve in advance” on a request."
      />
    </Card>
  )
}

function describeLimit(schema: object): string {
  const limits = Object.entries(schema).map(([keyword, value]) =>
    keyword === 'const'
      ? formatExactJson(value)
      : `${keyword} ${typeof value === 'string' ? value : formatExactJson(value)}`,
  )
  return limits.join(', ') || 'any value'
}

function Revoke({ grant, path }: { grant: Grant; path: '/v1/grants/{name}' | '/v1/me/grants/{name}' }) {
  const revoke = (seen: Seen) => deleteResource(path, { params: { path: { name: grant.name! } } }, seen)
  return (
    <ActionDialog
      button="Revoke …"
      title={`Revoke this grant for ${toolOf(grant)}?`}
      act="Revoke"
      stop
      resource={grant}
      send={(_, seen) => revoke(seen)}
    >
      <p>The calls of {toolOf(grant)} that it covers will need approval again.</p>
    </ActionDialog>
  )
}
