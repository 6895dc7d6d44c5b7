import type { ReactNode } from 'react'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { useList } from '../api/lists'
import { ActionDialog } from '../forms/ActionDialog'
import { describeKeyAccess, describeModels } from '../operate/keyAccess'
import { usePages } from '../operate/usePages'
import { formatCaller } from '../ui/plainWords'
import { SearchBox } from '../ui/SearchBox'
import { Table, Toolbar } from '../ui/Table'
import { moment } from '../ui/time'
import { useAddress } from '../ui/useAddress'
import type { IssuedKey } from './NewKey'
import { useSpendColumns } from './useSpendColumns'

const KEYS_PER_PAGE = 15

export const LastUse = ({ lastUsedAt }: Pick<Schemas['Key'], 'lastUsedAt'>) => (lastUsedAt ? moment(lastUsedAt) : <span className="quiet">Not recorded</span>)
export const describeLifetime = ({ createdAt, expires }: Schemas['Key']) => `Created ${moment(createdAt)}, ${expires ? `expires ${moment(expires)}` : 'never expires'}`

/** The keys that the user manages, or those of one team. The gateway searches them and returns one page at a time. */
export function KeyTable({ team, mayWrite, onRotated, capOf }: { team?: string; mayWrite: boolean; onRotated: (key: IssuedKey) => void; capOf?: (principal: string) => ReactNode }) {
  const [{ q }, change] = useAddress(['q'])
  const keys = usePages(['/v1/keys', team, q], (cursor, signal) => unwrap(gateway.GET('/v1/keys', { params: { query: { team, q, limit: KEYS_PER_PAGE, cursor } }, signal })))
  const roles = useList('/v1/roles', 'admin:role:read')
  const spendColumns = useSpendColumns(team)
  const access = (key: Schemas['Key']) => (
    <div>
      {key.team && <p>Team {key.team}</p>}
      {!key.personal && <>{key.roles.join(', ')}{[...describeModels(key, roles), ...describeKeyAccess(key)].map((line) => <p key={line} className="quiet">{line}</p>)}</>}
      {key.personal && <p className="quiet">Personal key</p>}
    </div>
  )
  return (
    <>
      <Toolbar><SearchBox label="Search keys" placeholder="Holder, name or ID" words={q ?? ''} find={(words) => change({ q: words })} /></Toolbar>
      <Table label="API keys" rows={keys.rows} of={({ id }) => id} more={keys.more} empty={!keys.ready ? 'Loading …' : q ? 'No key matches this search.' : 'There are no API keys yet.'} columns={[
        { name: 'Holder', wraps: true, show: (key) => <>{formatCaller(key.principal)}<p className="quiet">{key.name && `${key.name}, `}{key.id}</p><p className="quiet">{describeLifetime(key)}</p>{key.issuedBy && <p className="quiet">Issued by {formatCaller(key.issuedBy)}, who cannot approve its requests</p>}</> },
        ...(team ? [] : [{ name: 'Access', show: access }]),
        { name: 'Last used', show: (key) => <LastUse {...key} /> },
        ...spendColumns,
        ...(capOf ? [{ name: 'Cap', show: (key: Schemas['Key']) => capOf(key.principal) }] : []),
        { name: 'Actions', acts: true, show: ({ id, principal, personal }) => mayWrite && <>
          {!personal && (
            <ActionDialog button="Rotate …" title={`Rotate the key of ${formatCaller(principal)}?`} act="Rotate key" done={(key) => onRotated(key as IssuedKey)}
              send={() => unwrap(gateway.POST('/v1/keys/{id}/rotate', { params: { path: { id } }, body: {} }))}><p>The old secret of {id} expires after one hour.</p></ActionDialog>
          )}
          <ActionDialog button="Revoke …" title={`Revoke the key of ${formatCaller(principal)}?`} act="Revoke key" stop
            send={() => unwrap(gateway.DELETE('/v1/keys/{id}', { params: { path: { id } } }))}><p>The key {id} then stops working.</p></ActionDialog>
        </> },
      ]} />
    </>
  )
}
