import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { Input, Label, TextField } from 'react-aria-components'
import { gateway, got } from '../api/gateway'
import { Aspect } from '../ui/Aspect'
import { Button } from '../ui/Button'
import { FormDialog, json, type Filled } from '../ui/Form'
import { Page } from '../ui/Shell'
import { Bar, Board } from '../ui/Table'
import { Value } from '../ui/Value'
import { person, several } from '../workflow/names'
import { PolicyBoard } from './PolicyBoard'
import { EFFECTS, keep, ruleFields, ruleOf } from './rules'
import { usePages } from './usePages'

export default function PoliciesPage() {
  const { rows, ready, more } = usePages(['/v1/policies'], (cursor, signal) => got(gateway.GET('/v1/policies', { params: { query: { cursor } }, signal })))
  const create = async (filled: Filled) => {
    if (rows.some(({ name }) => name === filled.name)) throw new Error('A policy with this name already exists. Choose another name.')
    return keep({ name: filled.name, description: filled.description, mode: 'shadow', rules: [ruleOf(filled)] })
  }
  return (
    <Page title="Policies" lead="Policies allow a call, deny it or require approval. When several rules match, the strictest one applies."
      actions={<FormDialog button="New policy …" title="New policy" act="Save" look="main" fields={[{ name: 'name', needed: true }, { name: 'description' }, ...ruleFields()]} send={create}>
        <p className="quiet">The policy starts in shadow mode with this rule. Shadow mode records decisions without enforcing them.</p></FormDialog>}>
      <Simulate />
      {ready && rows.length === 0 && <Board title="No policies yet"><p>Tool settings and roles decide every call. Select “New policy” to add rules.</p></Board>}
      {rows.map((policy) => <PolicyBoard key={policy.name} policy={policy} />)}
      {more && <Button onPress={more}>Show more</Button>}
    </Page>
  )
}

/** Shows the policy decision for a call without executing it. */
function Simulate() {
  const [who, setWho] = useState('')
  const [agent, setAgent] = useState('')
  const [tool, setTool] = useState('')
  const [given, give] = useState('{}')
  const ask = useMutation({ mutationFn: async () => got(gateway.POST('/v1/policies/simulate', { body: { principal: who.includes(':') ? who : `user:${who}`, tool, ...(agent && { agent }), arguments: json(given) as Record<string, never> } })) })
  const said = ask.data
  return (
    <Board title="Policy simulator" lead="See the decision for a call without executing it.">
      <form onSubmit={(event) => { event.preventDefault(); ask.mutate() }}>
        <Bar>
          <TextField value={who} onChange={setWho} isRequired><Label>Principal</Label><Input placeholder="user:carol" /></TextField>
          <TextField value={tool} onChange={setTool} isRequired><Label>Tool name</Label><Input placeholder="shop.refund" /></TextField>
          <TextField value={agent} onChange={setAgent}><Label>Agent (optional)</Label><Input /></TextField>
          <TextField value={given} onChange={give}><Label>Arguments (JSON)</Label><Input spellCheck={false} /></TextField>
          <Button type="submit" look="main" isDisabled={ask.isPending}>Simulate</Button>
        </Bar>
      </form>
      {ask.error && <p role="alert">{ask.error.message}</p>}
      {said && <div role="status">
        <p><Aspect {...EFFECTS[said.decision]} /></p>
        <p>{said.reason} Decided by <b>{said.rule}</b>{said.approvers?.length ? <>; approval is required from {several(said.approvers.map(person), 'or')}</> : ''}.</p>
        {said.shadow?.length ? <p className="quiet">Decisions in shadow mode: {said.shadow.join(', ')}</p> : null}
        <details><summary>Matching rules</summary><Value value={said.rules} /></details>
      </div>}
    </Board>
  )
}
