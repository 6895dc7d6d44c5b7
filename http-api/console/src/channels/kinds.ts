import type { Schemas } from '../api/gateway'
import type { Draft } from '../forms/draft'

export type ChannelKind = Schemas['ChannelDefinition']['kind']

export const KIND_LABELS: Record<ChannelKind, string> = { slack: 'Slack', teams: 'Microsoft Teams', email: 'Email', webhook: 'Webhook' }

/** Changes the kind of a channel. Its settings and recipients belong to the previous kind, so they start again. */
export const withKind = (draft: Draft, kind: string): Draft => ({ ...draft, kind, config: {}, people: kind === 'email' ? [{}] : [] })

/** Describes where a channel delivers its messages. */
export function describeDestination({ kind, config }: Schemas['ChannelDefinition']): string {
  const settings = config as Record<string, string | undefined>
  switch (kind) {
    case 'slack': return `Channel ${settings.channel}`
    case 'teams': return `The URL in the secret ${settings.url}`
    case 'email': return `From ${settings.from} through ${settings.host}`
    case 'webhook': return settings.url ?? ''
  }
}
