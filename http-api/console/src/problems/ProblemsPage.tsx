import { gateway, unwrap } from '../api/gateway'
import { SelectInput } from '../forms/inputs'
import { usePages } from '../operate/usePages'
import { Button } from '../ui/Button'
import { RefreshError } from '../ui/RefreshError'
import { Page } from '../ui/Shell'
import { Card, Toolbar } from '../ui/Table'
import { useAddress } from '../ui/useAddress'
import { ActivityCard } from './Activity'
import { STATES, type Problem } from './describe'
import { ProblemList } from './ProblemList'
import { REFRESH_MS } from './queries'

const RESOURCES = ['agent', 'tool', 'provider'] as const
const SCOPES = [...RESOURCES, 'workflow', 'team'] as const

export default function ProblemsPage() {
  const [filters, change] = useAddress(['state', 'unfinished', ...SCOPES])
  const state = filters.state as Problem['state'] | undefined
  const unfinished = filters.unfinished === 'true' || undefined
  const query = { ...filters, state, unfinished, overview: true, limit: 25 }
  const { rows, ready, error, more } = usePages(
    ['/v1/problems', filters],
    (cursor, signal) => unwrap(gateway.GET('/v1/problems', { params: { query: { ...query, cursor } }, signal })),
    REFRESH_MS,
  )
  const resource = RESOURCES.find((kind) => filters[kind])
  const scope = SCOPES.find((kind) => filters[kind])
  const empty =
    scope || state || unfinished
      ? 'No problem matches these filters.'
      : 'There are no problems. One appears here when calls fail, or when their latency or cost doubles.'
  return (
    <Page
      title={scope ? `Problems of the ${scope} ${filters[scope]}` : 'Problems'}
      lead="A problem groups the calls that went wrong for the same reason. The team’s channel is told when it opens or returns, but not while it is rare and its callers see the errors."
    >
      <RefreshError error={error} />
      {resource && <ActivityCard by={resource} name={filters[resource]!} />}
      <Toolbar>
        <SelectInput
          label="State"
          none="Any"
          options={STATES}
          value={state}
          onChange={(next) => change({ state: next })}
        />
        <SelectInput
          label="Runs"
          none="Any"
          options={{ true: 'To repair' }}
          value={filters.unfinished}
          onChange={(next) => change({ unfinished: next })}
        />
        {scope && (
          <Button look="quiet" onPress={() => change({ [scope]: undefined })}>
            Show every {scope}
          </Button>
        )}
      </Toolbar>
      <Card title={state ? `${STATES[state]} problems` : 'Open problems first'}>
        {rows.length > 0 ? <ProblemList problems={rows} /> : <p role="status">{ready ? empty : 'Loading …'}</p>}
        {more && <Button onPress={more}>Show more</Button>}
      </Card>
    </Page>
  )
}
