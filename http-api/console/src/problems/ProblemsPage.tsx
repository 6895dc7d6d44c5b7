import { ChoiceFilter, List } from '../ui/List'
import { Page } from '../ui/Shell'
import { useListAddress, useListRows } from '../ui/useListRows'
import { ActivityCard } from './Activity'
import { STATES } from './describe'
import { PROBLEM_COLUMNS } from './ProblemList'
import { REFRESH_MS } from './queries'

const RESOURCES = ['agent', 'tool', 'provider'] as const
const SCOPES = [...RESOURCES, 'workflow', 'team'] as const
const RUNS: Record<string, string> = { true: 'With runs to repair', false: 'Without runs to repair' }

export default function ProblemsPage() {
  const address = useListAddress()
  const { values } = address
  const list = useListRows('/v1/problems', { ...values, overview: true }, REFRESH_MS)
  const resource = RESOURCES.find((kind) => values[kind])
  const scope = SCOPES.find((kind) => values[kind])
  const empty =
    scope || values.state || values.unfinished
      ? 'No problem matches these filters.'
      : 'There are no problems. One appears here when calls fail, or when their latency or cost doubles.'
  return (
    <Page
      title={scope ? `Problems of the ${scope} ${values[scope]}` : 'Problems'}
      lead="A problem groups the calls that went wrong for the same reason. The team’s channel is told when it opens or returns, but not while it is rare and its callers see the errors."
    >
      {resource && <ActivityCard by={resource} name={values[resource]!} />}
      <List
        label="Problems"
        noun="problem"
        address={address}
        list={list}
        usualOrder="Open problems first"
        layout={{ columns: PROBLEM_COLUMNS, of: ({ id }) => id }}
        filters={{
          names: ['state', 'unfinished'],
          fields: (
            <>
              <ChoiceFilter address={address} name="state" label="State" none="Any state" options={STATES} />
              <ChoiceFilter address={address} name="unfinished" label="Runs" none="Any runs" options={RUNS} />
            </>
          ),
        }}
        describe={(name, value) =>
          name === 'unfinished' ? RUNS[value] : name === 'state' ? STATES[value as keyof typeof STATES] : undefined
        }
        empty={empty}
      />
    </Page>
  )
}
