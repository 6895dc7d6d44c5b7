import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { Input, Label, TextField } from 'react-aria-components'
import { gateway, unwrap } from '../api/gateway'
import { allows } from '../api/grants'
import { useViewer } from '../api/viewer'
import { DialogButton } from '../forms/dialogs'
import { TeamPolicies } from '../teams/TeamRules'
import { json, splitList } from '../ui/formValues'
import { StatusBadge } from '../ui/StatusBadge'
import { Button } from '../ui/Button'
import { SaveWarnings } from '../ui/Notice'
import { describeRule } from '../ui/plainWords'
import { Page } from '../ui/Shell'
import { Toolbar, Card } from '../ui/Table'
import { Value } from '../ui/Value'
import { formatApprovers } from '../workflow/names'
import { NewPolicy } from './NewPolicy'
import { PolicyCard } from './PolicyCard'
import { EFFECTS } from './rules'
import { StarterPolicyForm } from './StarterPolicy'
import { usePages } from './usePages'

const LEAD = 'Policies allow a call, deny it or require approval. When several rules match, the strictest one applies.'

/** A lead sees the policies of the teams that they lead, and anybody else without the permission learns whom to ask. */
export default function PoliciesPage() {
  const { permissions, led } = useViewer()
  if (allows(permissions, 'admin:policy:read')) return <AllPolicies />
  return (
    <Page title="Policies" lead={LEAD}>
      {led.map((team) => <TeamPolicies key={team} team={team} title={`Policies of the team ${team}`} />)}
      <p>{led.length > 0 ? 'Ask an administrator for a rule that allows a call or that applies to other teams.' : 'Ask a lead of your team for a rule about its calls, or an administrator for a rule of the company.'}</p>
    </Page>
  )
}

function AllPolicies() {
  const { rows, ready, more } = usePages(['/v1/policies'], (cursor, signal) => unwrap(gateway.GET('/v1/policies', { params: { query: { cursor } }, signal })))
  const [saved, setSaved] = useState<unknown>()
  return (
    <Page title="Policies" lead={LEAD}
      actions={<><DialogButton button="Add the starter policy …" look="plain"><StarterPolicyForm done={setSaved} /></DialogButton><NewPolicy done={setSaved} /></>}>
      <SaveWarnings saved={saved} />
      <Simulate />
      {ready && rows.length === 0 && <Card title="No policies yet"><p>Tool settings and roles decide every call. Select “New policy” to add rules.</p></Card>}
      {rows.map((policy) => <PolicyCard key={policy.name} policy={policy} />)}
      {more && <Button onPress={more}>Show more</Button>}
    </Page>
  )
}

/** Shows the policy decision for a call without executing it. */
function Simulate() {
  const [who, setWho] = useState('')
  const [roles, setRoles] = useState('')
  const [agent, setAgent] = useState('')
  const [tool, setTool] = useState('')
  const [kind, setKind] = useState<'tool' | 'localTool'>('tool')
  const [given, give] = useState('{}')
  const [endUser, setEndUser] = useState('')
  const [facts, setFacts] = useState('')
  const ask = useMutation({ mutationFn: async () => unwrap(gateway.POST('/v1/policies/simulate', { body: { principal: who.includes(':') ? who : `user:${who}`, roles: splitList(roles), [kind]: tool, ...(agent && { agent }), ...(endUser && { endUser }), facts: json(facts) as Record<string, never> | undefined, arguments: json(given) as Record<string, never> } })) })
  const said = ask.data
  return (
    <Card title="Policy simulator" lead="See the decision for a call without executing it. Enter the roles of the caller’s API key or SSO login, and the facts that rules read, because neither is looked up.">
      <form onSubmit={(event) => { event.preventDefault(); ask.mutate() }}>
        <Toolbar>
          <TextField value={who} onChange={setWho} isRequired><Label>Principal</Label><Input placeholder="user:carol" /></TextField>
          <TextField value={roles} onChange={setRoles}><Label>Roles (optional)</Label><Input placeholder="billing, support" /></TextField>
          <div>
            <label htmlFor="executor">Executed by</label>
            <select id="executor" value={kind} onChange={({ target }) => setKind(target.value as typeof kind)}><option value="tool">The gateway</option><option value="localTool">The client (local)</option></select>
          </div>
          <TextField value={tool} onChange={setTool} isRequired><Label>Tool name</Label><Input placeholder={kind === 'tool' ? 'shop.refund' : 'Bash'} /></TextField>
          <TextField value={agent} onChange={setAgent}><Label>Agent (optional)</Label><Input /></TextField>
          <TextField value={given} onChange={give}><Label>Arguments (JSON)</Label><Input spellCheck={false} /></TextField>
          <TextField value={endUser} onChange={setEndUser}><Label>End user (optional)</Label><Input /></TextField>
          <TextField value={facts} onChange={setFacts}><Label>Facts (JSON, optional)</Label><Input spellCheck={false} placeholder='{"order": {"customer": "ann"}}' /></TextField>
          <Button type="submit" look="main" isDisabled={ask.isPending}>Simulate</Button>
        </Toolbar>
      </form>
      {ask.error && <p role="alert">{ask.error.message}</p>}
      {said && <div role="status">
        <p><StatusBadge {...EFFECTS[said.decision]} /></p>
        <p>{said.reason} Decided by <b>{describeRule(said.rule).replace(/^The /, 'the ')}</b>{said.approvers?.length ? <>; approval is required from {formatApprovers(said.approvers)}</> : ''}.</p>
        {said.grant && <p>The standing grant <b>{said.grant}</b> stands in for the approval.</p>}
        {said.shadow?.length ? <p className="quiet">Decisions in shadow mode: {said.shadow.join(', ')}</p> : null}
        <details><summary>Matching rules</summary><Value value={said.rules} /></details>
      </div>}
    </Card>
  )
}
