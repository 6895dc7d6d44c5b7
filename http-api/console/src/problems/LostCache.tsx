import { ButtonLink } from '../ui/Button'
import { Card } from '../ui/Table'
import type { ProblemDetail } from './describe'

/** Explains a cost problem whose calls no longer hit the provider's prompt cache. */
export function LostCache({ problem: { lostCache, subject, target, team, since } }: { problem: ProblemDetail }) {
  if (!lostCache) return null
  const filters = {
    team,
    ...(['agent', 'key'].includes(subject.kind) && { [subject.kind]: subject.name }),
    model: target?.kind === 'model' ? target.name : undefined,
    // A problem is dated by the end of its first call, and the call log by the start.
    from: new Date(Date.parse(since) - 60_000).toISOString(),
    cache: 'missed',
  }
  const query = Object.entries(filters).flatMap(([name, value]) => (value ? [[name, JSON.stringify(value)]] : []))
  return (
    <Card
      title="The calls no longer hit the prompt cache"
      actions={<ButtonLink href={`/calls?${new URLSearchParams(query)}`}>List the calls that missed it</ButtonLink>}
    >
      <p>
        Before, {lostCache.usualPercent}% of their input came from the provider’s cache at a lower price. Now{' '}
        {lostCache.currentPercent}% does.
      </p>
      <p>
        A provider reuses a prompt only up to its first change. Look for text near the start that differs in every call,
        such as a time or a name in the instructions, and move it to the last message. Changing tools or another model
        have the same effect.
      </p>
    </Card>
  )
}
