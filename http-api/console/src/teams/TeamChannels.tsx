import { useState } from 'react'
import { useSeen } from '../api/save'
import { DialogButton, DialogForm } from '../forms/dialogs'
import { useChannelChoices } from '../forms/useChoices'
import { MultiPicker } from '../ui/Picker'
import { Card } from '../ui/Table'
import { changeTeam, type Team } from './team'

/** The channels that are told of a team's problems and low budgets. */
export function TeamChannels({ team, mayWrite }: { team: Team; mayWrite: boolean }) {
  const channels = team.warn?.channels ?? []
  return (
    <Card
      title="Notifications"
      actions={
        mayWrite && (
          <DialogButton button="Choose channels …" look="plain">
            <ChannelsForm team={team} />
          </DialogButton>
        )
      }
    >
      <p>
        {channels.length > 0
          ? `Problems and low budgets are announced in ${channels.join(', ')}.`
          : 'The team has no channel. Its problems reach a lead only if a channel lists that lead, or else go to the channel named “problems”.'}
      </p>
    </Card>
  )
}

function ChannelsForm({ team: shown }: { team: Team }) {
  const team = useSeen(shown)
  const [channels, setChannels] = useState(team.warn?.channels ?? [])
  const send = () => changeTeam(team, ({ warn }) => ({ warn: { ...warn, channels } as Team['warn'] }))
  return (
    <DialogForm title={`Channels of ${team.name}`} send={send}>
      <MultiPicker
        label="Channels"
        options={useChannelChoices()}
        values={channels}
        onChange={setChannels}
        hint="Each gets one message when a problem opens or returns, and when a budget runs low."
        empty="There is no channel yet. Select “New channel” on this page."
      />
    </DialogForm>
  )
}
