import { useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, got } from '../api/gateway'
import { Aspect } from '../ui/Aspect'
import { FormDialog } from '../ui/Form'
import { Board, Table } from '../ui/Table'
import { moment } from '../ui/time'
import { Value } from '../ui/Value'
import { person, several } from '../workflow/names'
import { EFFECTS, keep, ruleFields, ruleOf, type Policy } from './rules'

const AT_FIRST = 10

/** A policy rule by rule, and while it is in shadow what it would change. */
export function PolicyBoard({ policy }: { policy: Policy }) {
  const { name = '', rules } = policy
  const shadow = policy.mode === 'shadow'
  return (
    <Board title={name} lead={<>{shadow && 'In shadow: only noted, not enforced. '}{policy.description}</>} actions={<>
      <FormDialog button="Delete …" title={`Delete ${name}?`} act="Delete it" stop fields={[]} send={() => got(gateway.DELETE('/v1/policies/{name}', { params: { path: { name } } }))} />
      <FormDialog button="Add a rule …" title={`Another rule for ${name}`} act="Keep it" fields={ruleFields()} send={(filled) => keep({ ...policy, rules: [...rules, ruleOf(filled)] })} />
      <FormDialog button={shadow ? 'Enforce …' : 'Put in shadow …'} title={shadow ? `Let ${name} decide from now on?` : `Let ${name} decide nothing any more?`} act={shadow ? 'Enforce it' : 'Put it in shadow'} look="plain" fields={[]} send={() => keep({ ...policy, mode: shadow ? 'enforce' : 'shadow' })} />
    </>}>
      <Table label={`Rules of ${name}`} rows={rules} of={({ id, tools }) => id ?? tools.join()} empty="It has no rules." columns={[
        { name: 'Tools', show: ({ tools }) => several(tools) },
        { name: 'Effect', show: ({ effect, approvers }) => <><Aspect small {...EFFECTS[effect]} />{approvers?.length ? <p className="quiet">{several(approvers.map(person), 'or')}</p> : null}</> },
        { name: 'When', show: ({ when }) => (when ? <code>{when}</code> : 'always') },
        { name: 'Reason', show: ({ reason }) => reason },
        { name: 'Acts', acts: true, show: (rule) => <>
          <FormDialog button="Change …" title="Change this rule" act="Keep it" fields={ruleFields(rule)} send={(filled) => keep({ ...policy, rules: rules.map((each) => (each === rule ? ruleOf(filled, rule.id) : each)) })} />
          {rules.length > 1 && <FormDialog button="Remove …" title="Remove this rule?" act="Remove it" stop fields={[]} send={() => keep({ ...policy, rules: rules.filter((each) => each !== rule) })} />}
        </> },
      ]} />
      {shadow && <Shadow policy={policy} />}
    </Board>
  )
}

/** Past calls, judged once more as though the policy were enforced; also those from before it was written. */
function Shadow({ policy: { name, rules } }: { policy: Policy }) {
  const [shown, show] = useState(AT_FIRST)
  const { data, error } = useQuery({
    queryKey: ['/v1/policies/replay', name, rules], staleTime: 60_000, retry: false,
    queryFn: ({ signal }) => got(gateway.POST('/v1/policies/replay', { body: { policies: [{ name, rules, mode: 'enforce' } as never], runs: 1_000 }, signal })),
  })
  if (!data) return <p role={error ? 'alert' : 'status'} className="quiet">{error?.message ?? 'Looking at past calls …'}</p>
  const own = data.changed.filter(({ would }) => would.rules?.some((rule) => rule.startsWith(`policy:${name}/`)))
  const decided = (decision = '') => (decision in EFFECTS ? <Aspect small {...EFFECTS[decision as keyof typeof EFFECTS]} /> : decision)
  return (
    <>
      <h3>Enforced, it would have changed {own.length || 'none'} of {data.calls.toLocaleString('en')} calls {data.complete ? 'of the last seven days' : 'of the newest runs'}</h3>
      {own.length > 0 && <Table label={`What ${name} would have changed`} rows={own.slice(0, shown)} of={(call) => own.indexOf(call)} empty="" more={own.length > shown ? () => show(shown * 5) : undefined} columns={[
        { name: 'Call', show: ({ run, tool, at }) => <><Link to="/runs/$id" params={{ id: run }}>{tool}</Link><p className="quiet">{moment(at)}</p></> },
        { name: 'With', show: (call) => <Value value={call.arguments} depth={2} /> },
        { name: 'Was', show: ({ was }) => decided(was.decision) },
        { name: 'Would be', show: ({ would }) => decided(would.decision) },
      ]} />}
    </>
  )
}
