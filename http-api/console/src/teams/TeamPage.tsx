import { useSuspenseQuery } from '@tanstack/react-query'
import { useNavigate, useParams } from '@tanstack/react-router'
import { useState } from 'react'
import { read } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { deleteResource } from '../api/save'
import { useViewer } from '../api/viewer'
import { DialogButton } from '../forms/dialogs'
import { IssuedKeyCard } from '../keys/IssuedKeyCard'
import { KeyForm } from '../keys/KeyForm'
import { KeyTable } from '../keys/KeyTable'
import type { IssuedKey } from '../keys/NewKey'
import { WebhookList } from '../webhooks/WebhookList'
import { ReservationList } from '../models/ReservationList'
import { SecretList } from '../models/SecretsPage'
import { name as shortName } from '../pages/decision'
import { ButtonLink } from '../ui/Button'
import { DeleteDialog } from '../ui/DeleteDialog'
import { SaveWarnings } from '../ui/Notice'
import { Page } from '../ui/Shell'
import { Card } from '../ui/Table'
import { Fields } from '../ui/Value'
import { LowMark, useLowAmounts } from '../usage/LowBudgets'
import { SpendingSummary } from '../usage/SpendingSummary'
import { describeAmount } from './amounts'
import { AllowanceForm, Members } from './Members'
import { currentLeads, type Team } from './team'
import { TeamChannels } from './TeamChannels'
import { TeamForm } from './TeamForm'
import { FreezeTeam, TeamFreezes } from './TeamFreezes'
import { OwnedChannels, TeamPolicies } from './TeamRules'
import { useTeamBudget } from './useTeamBudget'

const list = (names: string[]) => names.join(', ') || 'None'

export default function TeamPage() {
  const { name } = useParams({ strict: false }) as { name: string }
  const params = { path: { name } }
  const team = useSuspenseQuery(read('/v1/teams/{name}', params)).data as Team
  const leads = useViewer().led.includes(name)
  const may = usePermissions()
  const describeBudget = useTeamBudget()
  const go = useNavigate()
  const [saved, setSaved] = useState<unknown>()
  const [issued, setIssued] = useState<IssuedKey>()
  const oversees = leads || may('admin:team:read')
  const writesKeys = leads || may('admin:key:write')
  const low = useLowAmounts()
  const capOf = (principal: string) => principal.startsWith('service:') && (
    <div>
      <p>{describeAmount(team.allowances[principal])}</p><LowMark amounts={low} team={name} holder={principal} />
      {may('admin:team:write') || (leads && !team.fixedCaps?.includes(principal))
        ? <DialogButton button="Set cap …"><AllowanceForm team={team} person={principal} /></DialogButton>
        : team.fixedCaps?.includes(principal) && <p className="quiet">Set by an administrator</p>}
    </div>
  )
  const actions = (
    <>
      {may('admin:team:write') && (
        <DeleteDialog kind="team" name={name} done={() => go({ to: '/teams' })} resource={team} remove={(seen, confirm) => deleteResource('/v1/teams/{name}', { params: { ...params, query: { confirm } } }, seen)}>
          <p>Its members and keys lose the team’s models and tools, and its budgets no longer apply.</p>
        </DeleteDialog>
      )}
      {(leads || may('admin:freeze:write')) && <FreezeTeam team={name} />}
      {oversees && <ButtonLink href={`/calls?team=${encodeURIComponent(JSON.stringify(name))}`}>List calls</ButtonLink>}
      {may('admin:team:write') && <TeamForm team={team} look="plain" done={setSaved} />}
    </>
  )
  return (
    <Page title={`Team ${name}`} lead={team.description} actions={actions}>
      <SaveWarnings saved={saved} />
      {(leads || may('admin:freeze:read')) && <TeamFreezes team={name} />}
      <IssuedKeyCard issued={issued} hide={() => setIssued(undefined)} />
      {oversees && <SpendingSummary title="Spending" filters={{ team: name }} budgets={{ team: name }} />}
      <Card title="Access" lead={!may('admin:team:write') && 'An administrator sets these.'}>
        <Fields value={{ leads: list(currentLeads(team).map(shortName)), groups: list(team.groups), models: list(team.models), tools: list(team.tools), budget: describeBudget(team) }} />
      </Card>
      <TeamChannels team={team} mayWrite={leads || may('admin:team:write')} />
      {oversees && <Members team={team} mayWrite={leads || may('admin:team:write')} />}
      {(leads || may('admin:key:read')) && (
        <Card title="Keys" actions={writesKeys && <DialogButton button="New service key …" look="plain"><KeyForm team={team} done={setIssued} /></DialogButton>}>
          <KeyTable team={name} mayWrite={writesKeys} onRotated={setIssued} capOf={capOf} />
        </Card>
      )}
      {(leads || may('admin:secret:read')) && <SecretList team={name} mayWrite={leads || may('admin:secret:write')} />}
      {(leads || may('admin:reservation:read')) && <ReservationList team={name} mayWrite={leads || may('admin:reservation:write')} />}
      {(leads || may('admin:hook:read')) && <WebhookList team={name} mayWrite={leads || may('admin:hook:write')} />}
      {(leads || (may('admin:channel:read') && may('admin:channel:write'))) && <OwnedChannels team={name} />}
      {(leads || (may('admin:policy:read') && may('admin:policy:write'))) && <TeamPolicies team={name} />}
    </Page>
  )
}
