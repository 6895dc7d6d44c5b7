import { useSuspenseQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { wholeList } from '../api/lists'
import { ChannelForm } from '../channels/ChannelForm'
import { ChannelTable } from '../channels/ChannelTable'
import { NewPolicy } from '../operate/NewPolicy'
import { PolicyCard } from '../operate/PolicyCard'
import { SaveWarnings } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { Card } from '../ui/Table'

/** Lists the policies that a team owns, for somebody who may change them. */
export function TeamPolicies({ team, title = 'Policies' }: { team: string; title?: string }) {
  const policies = useSuspenseQuery(wholeList('/v1/policies')).data.filter((policy) => policy.team === team)
  const [saved, setSaved] = useState<unknown>()
  return (
    <>
      <SaveWarnings saved={saved} />
      <Card title={title} actions={<NewPolicy team={team} done={setSaved} />}>
        <p>
          A team’s policy denies some of the team’s calls, or requires approval for them. The company’s policies apply
          as well.
        </p>
      </Card>
      {policies.map((policy) => (
        <PolicyCard key={policy.name} policy={policy} />
      ))}
    </>
  )
}

/** Lists the channels that a team owns, for somebody who may change them. */
export function OwnedChannels({ team }: { team: string }) {
  const channels = useSuspenseQuery(wholeList('/v1/channels')).data.filter((channel) => channel.team === team)
  const [saved, setSaved] = useState<unknown>()
  return (
    <>
      <SaveWarnings saved={saved} />
      <Card
        title={countOf(channels.length, 'channel')}
        lead="People can decide through a team’s channel only if the team’s own policies or tools ask."
        actions={<ChannelForm team={team} done={setSaved} />}
      >
        <ChannelTable rows={channels} mayWrite onSaved={setSaved} />
      </Card>
    </>
  )
}
