import { useQueries, useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { wholeList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { me } from '../api/reads'
import { Button } from '../ui/Button'
import { StatusBadge, type State } from '../ui/StatusBadge'
import css from './AgentPage.module.css'
import { chatSimulation, generalDecision } from './simulation'
import { crewOf, isPattern, resolveTools } from './toolNames'

/** Each tool takes one request, so a long list is checked in parts. */
const TOOLS_AT_ONCE = 40

const DECISIONS: { decision: string; state: State; word: string }[] = [
  { decision: 'allow', state: 'done', word: 'Allowed' }, { decision: 'ask', state: 'asks', word: 'Requires approval' },
  { decision: 'depends', state: 'ahead', word: 'Depends on the call' },
  { decision: 'deny', state: 'failed', word: 'Denied' }, { decision: 'unchecked', state: 'skipped', word: 'Not checked' },
]

/** Groups the agent's tools by the decision that the current policies would make for the signed-in user. */
export function ToolPermissions({ agent: { name, tools: entries = [] } }: { agent: Schemas['Agent'] }) {
  const user = useQuery(me).data
  const may = usePermissions()
  const registered = useQuery({ ...wholeList('/v1/tools'), enabled: may('tool:read') && entries.length > 0 })
  const crews = useQuery({ ...wholeList('/v1/crews'), enabled: may('workflow:read') && entries.some(crewOf) })
  const [limit, setLimit] = useState(TOOLS_AT_ONCE)
  const { tools, unmatched } = resolveTools(entries, registered.data?.map((it) => it.name), crews.data?.map((it) => it.name))
  const shown = registered.isLoading || crews.isLoading ? [] : tools.slice(0, limit)
  const results = useQueries({ queries: shown.map((tool) => ({
    queryKey: ['/v1/policies/simulate', user?.principal, user?.roles, name, tool], enabled: !!user && !isPattern(tool), staleTime: 60_000, retry: false,
    queryFn: () => unwrap(gateway.POST('/v1/policies/simulate', { body: chatSimulation(user!, name, tool) })),
  })) })
  if (entries.length === 0) return <p className={css.none}>This agent has no tools.</p>
  const groups = DECISIONS.map((group) => ({ ...group, names: shown.filter((tool, i) => (isPattern(tool) || results[i]?.isError ? 'unchecked' : generalDecision(results[i]?.data)) === group.decision) }))
  return (
    <>
      <dl className={css.may}>
        {groups.filter(({ names }) => names.length > 0).map(({ state, word, names }) => (
          <div key={word}>
            <dt><StatusBadge state={state} word={word} small /></dt>
            <dd>{names.map((tool, i) => <span key={tool}>{i > 0 && ', '}<ToolLink tool={tool} /></span>)}</dd>
          </div>
        ))}
        {unmatched.length > 0 && <div><dt><StatusBadge state="caution" word="Matches no tool" small /></dt><dd>{unmatched.join(', ')}</dd></div>}
      </dl>
      {tools.length > limit && <Button look="quiet" onPress={() => setLimit(limit + TOOLS_AT_ONCE)}>Show more tools ({(tools.length - limit).toLocaleString('en')})</Button>}
    </>
  )
}

function ToolLink({ tool }: { tool: string }) {
  if (isPattern(tool)) return tool
  const crew = crewOf(tool)
  return crew ? <Link to="/crews/$name" params={{ name: crew }}>{tool}</Link> : <Link to="/tools/$name" params={{ name: tool }}>{tool}</Link>
}
