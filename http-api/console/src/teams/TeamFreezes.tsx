import { useQuery } from '@tanstack/react-query'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { fetchAll } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { ActionDialog } from '../forms/ActionDialog'
import { name } from '../pages/decision'
import { Notice } from '../ui/Notice'

export function FreezeTeam({ team }: { team: string }) {
  return (
    <ActionDialog button="Freeze …" title={`Freeze ${team}?`} act="Freeze" look="plain" stop fields={[{ name: 'reason', needed: true }]}
      send={({ reason }) => unwrap(gateway.POST('/v1/freezes', { body: { scope: `team:${team}`, reason: reason! } }))}>
      <p>The calls that this team pays for stop within two seconds. Runs wait until the freeze is lifted, and direct model calls fail.</p>
    </ActionDialog>
  )
}

/** Shows the freezes of a team. A lead can lift only those of a lead. */
export function TeamFreezes({ team }: { team: string }) {
  const mayLiftAll = usePermissions()('admin:freeze:write')
  const { data = [] } = useQuery({ queryKey: ['/v1/freezes', 'whole'], queryFn: ({ signal }) => fetchAll<Schemas['Freeze']>('/v1/freezes', {}, signal), refetchInterval: 15_000 })
  return data.filter(({ scope }) => scope === `team:${team}`).map(({ id, by, byLead, reason }) => (
    <Notice key={id} tone="failure">
      <p>{name(by)} has frozen this team: {reason}</p>
      {mayLiftAll || byLead
        ? <ActionDialog button="Unfreeze …" title={`Unfreeze ${team}?`} act="Unfreeze" look="plain" send={() => unwrap(gateway.DELETE('/v1/freezes/{id}', { params: { path: { id } } }))} />
        : <p>Only an administrator can lift this freeze.</p>}
    </Notice>
  ))
}
