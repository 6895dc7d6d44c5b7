import { gateway, unwrap } from '../api/gateway'
import { SelectInput } from '../forms/inputs'
import { usePages } from '../operate/usePages'
import { SearchBox } from '../ui/SearchBox'
import { Page } from '../ui/Shell'
import { Toolbar } from '../ui/Table'
import { useAddress } from '../ui/useAddress'
import { ACTION_STATES, ActionTable, type Action } from './ActionTable'
import { CorrectAction } from './CorrectAction'

const REFRESH_MS = 10_000
const ANY_STATE = 'any'
const STATE_OPTIONS: Record<string, string> = { [ANY_STATE]: 'Any state', ...Object.fromEntries(Object.entries(ACTION_STATES).map(([state, [, label]]) => [state, label])) }

export default function ActionsPage() {
  const [{ tool, endUser, state: given }, change] = useAddress(['tool', 'state', 'endUser'] as const)
  const state = given !== undefined && Object.hasOwn(ACTION_STATES, given) ? (given as Action['state']) : undefined
  const query = { tool, state, endUser }
  const actions = usePages(['/v1/actions', query], (cursor, signal) => unwrap(gateway.GET('/v1/actions', { params: { query: { ...query, cursor } }, signal })), REFRESH_MS)
  const empty = (tool ?? state ?? endUser) ? 'No actions match these filters.' : 'An action appears here when a tool that is not read-only is called.'
  return (
    <Page title="Actions" lead="These are the calls with which agents, workflows and clients have changed something, or have asked to.">
      <Toolbar>
        <SearchBox label="End user" placeholder="Exact name" words={endUser ?? ''} find={(words) => change({ endUser: words })} />
        <SearchBox label="Tool" placeholder="Exact name" words={tool ?? ''} find={(words) => change({ tool: words })} />
        <SelectInput label="State" value={state ?? ANY_STATE} options={STATE_OPTIONS} onChange={(chosen) => change({ state: chosen === ANY_STATE ? '' : chosen })} />
      </Toolbar>
      {actions.ready && <ActionTable label="Actions" actions={actions.rows} empty={empty} more={actions.more} control={(action) => <CorrectAction action={action} />} />}
    </Page>
  )
}
