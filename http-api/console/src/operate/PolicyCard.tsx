import { useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, unwrap } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { deleteResource } from '../api/save'
import { ActionDialog } from '../forms/ActionDialog'
import { StatusBadge } from '../ui/StatusBadge'
import { Notice, SaveWarnings } from '../ui/Notice'
import { Card, Table } from '../ui/Table'
import { moment } from '../ui/time'
import { Value } from '../ui/Value'
import { countOf } from '../ui/quantities'
import { formatApprovers, joinWords } from '../workflow/names'
import { EFFECTS, savePolicy, ruleOf, useRuleFields, type Policy } from './rules'

const INITIAL_ROWS = 10

/** Shows the rules of a policy and, in shadow mode, the past calls that it would have changed. */
export function PolicyCard({ policy }: { policy: Policy }) {
  const { name = '', rules } = policy
  const ruleFields = useRuleFields(policy.team)
  const mayReplay = usePermissions()('admin:policy:replay')
  const [saved, setSaved] = useState<unknown>()
  const shadow = policy.mode === 'shadow'
  return (
    <Card title={policy.team ? `${name.replace(`team-${policy.team}--`, '')}, team ${policy.team}` : name} lead={<>{shadow && 'Shadow mode: decisions are recorded but not enforced. '}{policy.description}</>} actions={<>
      <ActionDialog button="Delete …" title={`Delete ${name}?`} act="Delete" stop resource={policy} send={(_, seen) => deleteResource('/v1/policies/{name}', { params: { path: { name } } }, seen)}>
        <p>{shadow ? 'The policy is removed for good, and no call changes because it is not enforced.' : 'The policy is removed for good, and its rules no longer allow, hold or deny any call.'}</p>
      </ActionDialog>
      <ActionDialog button="Add rule …" title={`Add a rule to ${name}`} act="Save" fields={ruleFields()} done={setSaved} resource={policy} send={(filled, seen) => savePolicy({ ...seen, rules: [...seen.rules, ruleOf(filled)] }, seen)} />
      <ActionDialog button={shadow ? 'Enforce …' : 'Switch to shadow mode …'} title={shadow ? `Enforce ${name}?` : `Stop enforcing ${name}?`} act={shadow ? 'Enforce' : 'Stop enforcing'} look="plain" done={setSaved} resource={policy} send={(_, seen) => savePolicy({ ...seen, mode: shadow ? 'enforce' : 'shadow' }, seen)}>
        <p>{shadow ? 'Its rules apply at once, so matching calls are allowed, held for approval or denied as they say.' : 'Its decisions are then only recorded, and no longer allow, hold or deny any call.'}</p>
      </ActionDialog>
    </>}>
      <SaveWarnings saved={saved} />
      {Object.entries(policy.facts ?? {}).map(([fact, { tool }]) => <p key={fact} className="quiet"><code>facts.{fact}</code> is read from the tool {tool}.</p>)}
      <Table label={`Rules of ${name}`} rows={rules} of={(rule) => rule.id ?? rules.indexOf(rule)} empty="This policy has no rules." columns={[
        { name: 'Rule', show: ({ id }) => id },
        { name: 'Tools', show: ({ tools = [], localTools = [] }) => <div>{tools.length > 0 && joinWords(tools)}{localTools.length > 0 && <p>Local:&nbsp;{joinWords(localTools)}</p>}</div> },
        { name: 'Effect', show: ({ effect, approvers }) => <><StatusBadge small {...EFFECTS[effect]} />{approvers?.length ? <p className="quiet">{formatApprovers(approvers)}</p> : null}</> },
        { name: 'When', show: ({ when }) => (when ? <code>{when}</code> : 'Always') },
        { name: 'Reason', show: ({ reason, tell }) => <>{reason}{tell && <p className="quiet">End users may hear: {tell}</p>}</> },
        { name: 'Actions', acts: true, show: (rule) => <>
          <ActionDialog button="Edit …" title="Edit rule" act="Save" fields={ruleFields(rule)} done={setSaved} resource={policy} send={(filled, seen) => savePolicy({ ...seen, rules: seen.rules.map((each) => (each.id === rule.id ? ruleOf(filled, each) : each)) }, seen)} />
          {rules.length > 1 && <ActionDialog button="Remove …" title="Remove this rule?" act="Remove" stop resource={policy} send={(_, seen) => savePolicy({ ...seen, rules: seen.rules.filter((each) => each.id !== rule.id) }, seen)} />}
        </> },
      ]} />
      {shadow && mayReplay && <Shadow policy={policy} />}
    </Card>
  )
}

let lastReplay: Promise<unknown> = Promise.resolve()

/** Starts a replay when the previous one has ended, because the gateway refuses a second one at the same time. */
function inTurn<T>(replay: () => Promise<T>): Promise<T> {
  const result = lastReplay.then(replay, replay)
  lastReplay = result
  return result
}

/** Replays past calls as if the policy were enforced, including calls made before the policy existed. */
function Shadow({ policy: { name, team, facts, rules } }: { policy: Policy }) {
  const [shown, show] = useState(INITIAL_ROWS)
  const { data, error } = useQuery({
    queryKey: ['/v1/policies/replay', name, facts, rules], staleTime: 60_000, retry: false,
    queryFn: ({ signal }) => inTurn(() => unwrap(gateway.POST('/v1/policies/replay', { body: { policies: [{ name, team, facts, rules, mode: 'enforce' } as never], runs: 1_000 }, signal }))),
  })
  if (!data) return <p role={error ? 'alert' : 'status'} className="quiet">{error?.message ?? 'Replaying past calls …'}</p>
  // A rule that allows a tool also denies the calls of that tool which no rule allows.
  const allows = rules.some(({ effect }) => effect === 'allow')
  const own = data.changed.filter(({ would }) => would.rules?.some((rule) => rule.startsWith(`policy:${name}/`) || (allows && rule === 'policy:default-deny')))
  const decided = (decision = '') => (decision in EFFECTS ? <StatusBadge small {...EFFECTS[decision as keyof typeof EFFECTS]} /> : decision)
  return (
    <>
      <h3>This policy would have changed {own.length || 'none'} of {countOf(data.calls, 'call')} {data.complete ? 'in the last seven days' : 'that were replayed'}</h3>
      {data.warnings?.map(({ pointer, message }) => <p key={pointer + message}>A rule {message}</p>)}
      {!data.complete && !data.skipped && !data.warnings && <p className="quiet">The replay reached a limit, so it does not cover all of the last seven days.</p>}
      {own.length > 0 && <Table label={`Calls that ${name} would have changed`} rows={own.slice(0, shown)} of={(call) => own.indexOf(call)} empty="" more={own.length > shown ? () => show(shown * 5) : undefined} columns={[
        { name: 'Call', show: ({ run, tool, at }) => <><Link to="/runs/$id" params={{ id: run }}>{tool}</Link><p className="quiet">{moment(at)}</p></> },
        { name: 'Arguments', show: (call) => <Value value={call.arguments} depth={2} /> },
        { name: 'Actual decision', show: ({ was }) => decided(was.decision) },
        { name: 'With this policy', show: ({ would }) => decided(would.decision) },
      ]} />}
      {!!data.skipped && <SkippedCalls count={data.skipped} calls={data.skippedCalls ?? []} />}
    </>
  )
}

const OMISSIONS = { shortened: 'The arguments were shortened.', 'not-kept': 'The arguments were not kept.', unreadable: 'The arguments cannot be read.',
  facts: 'Its facts were not read.', history: 'Its history is not known.', job: 'The earlier calls of its job are not known.', taint: 'What its agent had read is not known.' }

interface SkippedCall { run: string; at: string; tool: string; omitted: keyof typeof OMISSIONS }

/** Lists the calls on which the replay could not decide. */
function SkippedCalls({ count, calls }: { count: number; calls: SkippedCall[] }) {
  const [shown, show] = useState(INITIAL_ROWS)
  return (
    <>
      <Notice><p>The replay skipped {countOf(count, 'call')} that it could not judge. The policy might have changed more calls.</p></Notice>
      <Table label="Calls that were not replayed" rows={calls.slice(0, shown)} of={(call) => calls.indexOf(call)} empty="" more={calls.length > shown ? () => show(shown * 5) : undefined} columns={[
        { name: 'Skipped call', show: ({ run, tool }) => <Link to="/runs/$id" params={{ id: run }}>{tool}</Link> },
        { name: 'Time', show: ({ at }) => moment(at) },
        { name: 'Reason', show: ({ omitted }) => OMISSIONS[omitted] },
      ]} />
    </>
  )
}
