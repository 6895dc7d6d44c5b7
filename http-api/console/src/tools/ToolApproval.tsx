import { StatusBadge, type State } from '../ui/StatusBadge'
import { formatApprovers } from '../workflow/names'
import type { Tool } from './toolSources'

const NEEDS: Record<NonNullable<Tool['approvalNeed']>['when'], { state: State; word: string }> = {
  always: { state: 'asks', word: 'Every call' },
  conditional: { state: 'asks', word: 'Some calls' },
  never: { state: 'skipped', word: 'Not required' },
  denied: { state: 'failed', word: 'Calls are denied' },
}

/** Says whether a call of the tool waits for a person, as the gateway derives it from the tool and the enforced policies. */
export function ToolApproval({ tool: { approvalNeed, risk } }: { tool: Tool }) {
  if (!approvalNeed) return <span className="quiet">Unknown</span>
  const { when, approvers, rules } = approvalNeed
  const { state, word } = NEEDS[when]
  return (
    <div>
      <StatusBadge small state={when === 'never' && risk === 'destructive' ? 'caution' : state} word={word} />
      {approvers.length > 0 && <p className="quiet">Decided by {formatApprovers(approvers)}</p>}
      {when !== 'always' && rules.length > 0 && <p className="quiet">{rules.join(', ')}</p>}
    </div>
  )
}
