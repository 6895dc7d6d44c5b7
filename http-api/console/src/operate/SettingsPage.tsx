import { useSuspenseQuery } from '@tanstack/react-query'
import { read, type Schemas } from '../api/gateway'
import { useList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { saveResource } from '../api/save'
import { ActionDialog } from '../forms/ActionDialog'
import { DialogButton } from '../forms/dialogs'
import { SafeDefaultsForm } from '../teams/SafeDefaultsForm'
import { SeparationForm } from '../teams/SeparationForm'
import { Page } from '../ui/Shell'
import { StatusBadge } from '../ui/StatusBadge'
import { Card } from '../ui/Table'
import { describeMemberDefaultLoss } from './keyAccess'

export default function SettingsPage() {
  const settings = useSuspenseQuery(read('/v1/access-settings')).data
  const { defaults, memberDefault, separation } = settings
  const mayWrite = usePermissions()('admin:role:write')
  const isSeparated = separation === 'teams'
  const separationSwitch = isSeparated ? (
    <ActionDialog button="Turn separation off …" title="Turn separation off?" act="Turn off" look="plain" stop resource={settings} send={(_, seen) => saveResource('/v1/access-settings', { body: { separation: 'off' } }, seen)}>
      <p>Everybody with a permission to read can then read the threads and sessions of all people and teams, including earlier ones. Their owners are not told.</p>
    </ActionDialog>
  ) : <DialogButton button="Turn separation on …" look="plain"><SeparationForm /></DialogButton>
  const defaultsSwitch = defaults ? (
    <ActionDialog button="Turn the safe defaults off …" title="Turn the safe defaults off?" act="Turn off" look="plain" stop resource={settings} send={(_, seen) => saveResource('/v1/access-settings', { body: { defaults: '0.6' } }, seen)}>
      <p>Separation and the member default return to their earlier values. If separation was off, teams can then read each other’s content, also from the time since the step.</p>
    </ActionDialog>
  ) : <DialogButton button="Turn the safe defaults on …" look="main"><SafeDefaultsForm /></DialogButton>
  return (
    <Page title="Access settings">
      <Card title="Safe defaults" actions={mayWrite && defaultsSwitch}>
        <StatusBadge small state={defaults ? 'done' : 'caution'} word={defaults ? 'On' : 'Off'} />
        <p>{defaults
          ? 'Members cannot get around a tool’s safeguards, a leaver’s work pauses, and a definition with a slip is refused. The safe defaults also fix the two settings below.'
          : 'The gateway keeps its earlier behaviour. For example, a member can copy a tool without its approvers, and a leaver’s grant keeps paying.'}</p>
      </Card>
      <Card title="Separation of teams" actions={mayWrite && !defaults && separationSwitch}>
        <StatusBadge small state={isSeparated ? 'done' : 'caution'} word={isSeparated ? 'On' : 'Off'} />
        <p>{isSeparated
          ? 'People see their own content and that of their team’s services. A lead also sees the team’s spending. Administrators and auditors can read everything, and the owner sees each reading.'
          : 'A permission applies to the things of all people and teams. A member can read a colleague’s threads and sessions and change another team’s agents.'}</p>
      </Card>
      <Card title="Member default" actions={mayWrite && !defaults && <MemberDefaultSwitch settings={settings} />}>
        <p>{memberDefault ? 'On. Every key holds the role member, unless it has an exclusive role.' : 'Off. A key has only the permissions of its roles.'} If you define a role named member, it applies to every key in either case.</p>
      </Card>
    </Page>
  )
}

function MemberDefaultSwitch({ settings }: { settings: Schemas['AccessSettings'] }) {
  const isOn = !!settings.memberDefault
  const keys = useList('/v1/keys', 'admin:key:read')
  const act = isOn ? 'Switch off' : 'Switch on'
  return (
    <ActionDialog button={`${act} …`} title={`${act} the member default?`} act={act} look="plain" stop resource={settings} send={(_, seen) => saveResource('/v1/access-settings', { body: { memberDefault: !isOn } }, seen)}>
      <p>{isOn ? describeMemberDefaultLoss(keys) : 'Keys without an exclusive role can then do everything except administration, within their scopes.'}</p>
    </ActionDialog>
  )
}
