import { useSuspenseQuery } from '@tanstack/react-query'
import { gateway, read, unwrap } from '../api/gateway'
import { useList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { ActionDialog } from '../forms/ActionDialog'
import { DialogButton } from '../forms/dialogs'
import { SeparationForm } from '../teams/SeparationForm'
import { Page } from '../ui/Shell'
import { StatusBadge } from '../ui/StatusBadge'
import { Card } from '../ui/Table'
import { describeMemberDefaultLoss } from './keyAccess'

export default function SettingsPage() {
  const { memberDefault, separation } = useSuspenseQuery(read('/v1/access-settings')).data
  const mayWrite = usePermissions()('admin:role:write')
  const isSeparated = separation === 'teams'
  const separationSwitch = isSeparated ? (
    <ActionDialog button="Turn separation off …" title="Turn separation off?" act="Turn off" look="plain" stop send={() => unwrap(gateway.PUT('/v1/access-settings', { body: { separation: 'off' } }))}>
      <p>Everybody with a permission to read can then read the threads and sessions of all people and teams, including earlier ones. Their owners are not told.</p>
    </ActionDialog>
  ) : <DialogButton button="Turn separation on …" look="main"><SeparationForm /></DialogButton>
  return (
    <Page title="Access settings">
      <Card title="Separation of teams" actions={mayWrite && separationSwitch}>
        <StatusBadge small state={isSeparated ? 'done' : 'caution'} word={isSeparated ? 'On' : 'Off'} />
        <p>{isSeparated
          ? 'People see their own content and that of their team’s services. A lead also sees the team’s spending. Administrators and auditors can read everything, and the owner sees each reading.'
          : 'A permission applies to the things of all people and teams. A member can read a colleague’s threads and sessions and change another team’s agents.'}</p>
      </Card>
      <Card title="Member default" actions={mayWrite && <MemberDefaultSwitch isOn={!!memberDefault} />}>
        <p>{memberDefault ? 'On. Every key holds the role member, unless it has an exclusive role.' : 'Off. A key has only the permissions of its roles.'} If you define a role named member, it applies to every key in either case.</p>
      </Card>
    </Page>
  )
}

function MemberDefaultSwitch({ isOn }: { isOn: boolean }) {
  const keys = useList('/v1/keys', 'admin:key:read')
  const act = isOn ? 'Switch off' : 'Switch on'
  return (
    <ActionDialog button={`${act} …`} title={`${act} the member default?`} act={act} look="plain" stop send={() => unwrap(gateway.PUT('/v1/access-settings', { body: { memberDefault: !isOn } }))}>
      <p>{isOn ? describeMemberDefaultLoss(keys) : 'Keys without an exclusive role can then do everything except administration, within their scopes.'}</p>
    </ActionDialog>
  )
}
