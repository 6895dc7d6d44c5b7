import { stringify } from 'yaml'
import { Diff } from '../editor/Diff'
import { ButtonLink } from '../ui/Button'
import { resourcePath } from '../ui/ResourceLink'
import { Card } from '../ui/Table'
import { timestamp } from '../ui/time'
import { describeChange, type ProblemDetail } from './describe'

const toText = (value: unknown = '') =>
  typeof value === 'string' ? value : stringify(value, { lineWidth: 0 }).trimEnd()

/** Shows the last change before the problem among the resources that its runs used. */
export function Suspect({ problem: { suspect, diff } }: { problem: ProblemDetail }) {
  if (!suspect) {
    return (
      <Card title="No change in the gateway explains this">
        <p>
          Nothing that these runs use was changed in a way that can cause this. Look for the cause in the service or
          provider that they call, or in their input.
        </p>
      </Card>
    )
  }
  const path = suspect.version !== undefined && resourcePath(suspect.kind, suspect.name)
  const hasVersions = ['agent', 'workflow'].includes(suspect.kind)
  return (
    <Card
      title="Suspect change"
      lead={`${describeChange(suspect)} (${timestamp(suspect.at)}).`}
      actions={
        path &&
        diff && (
          <ButtonLink href={hasVersions ? `${path}/versions` : path}>
            {hasVersions ? 'Open its versions' : `Open ${suspect.name}`}
          </ButtonLink>
        )
      }
    >
      {diff?.length ? (
        diff.map(({ pointer, from, to }) => (
          <div key={pointer}>
            <h3>
              <code>{pointer.slice(1) || 'definition'}</code>
            </h3>
            <Diff before={toText(from)} after={toText(to)} />
          </div>
        ))
      ) : suspect.kind === 'release' ? (
        <p>
          Its notes in <code>docs/releases</code> list its changes of behaviour.
        </p>
      ) : (
        <p>The content of this change is not available to you.</p>
      )}
    </Card>
  )
}
