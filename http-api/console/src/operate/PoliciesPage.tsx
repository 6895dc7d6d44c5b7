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
    if (rows.some(({ name }) => name === filled.name)) throw new Error('There is a policy of this name already.')
    return keep({ name: filled.name, description: filled.description, mode: 'shadow', rules: [ruleOf(filled)] })
  }
  return (
    <Page title="Policies" lead="Which calls go through, which are asked about, and which never happen. Of all rules that match, the strictest holds."
      actions={<FormDialog button="New policy …" title="New policy" act="Keep it" look="main" fields={[{ name: 'name', needed: true }, { name: 'description' }, ...ruleFields()]} send={create}>
        <p className="quiet">It begins in shadow, with this rule: it decides nothing, and only notes what it would have decided.</p></FormDialog>}>
      <Simulate />
      {ready && rows.length === 0 && <Board title="There is no policy yet"><p>What tools and roles say holds.</p></Board>}
      {rows.map((policy) => <PolicyBoard key={policy.name} policy={policy} />)}
      {more && <Button onPress={more}>Show more</Button>}
    </Page>
  )
}

/** What would be decided about a call, without making it. */
function Simulate() {
  const [who, setWho] = useState('')
  const [agent, setAgent] = useState('')
  const [tool, setTool] = useState('')
  const [given, give] = useState('{}')
  const ask = useMutation({ mutationFn: async () => got(gateway.POST('/v1/policies/simulate', { body: { principal: who.includes(':') ? who : `user:${who}`, tool, ...(agent && { agent }), arguments: json(given) as Record<string, never> } })) })
  const said = ask.data
  return (
    <Board title="What would happen?" lead="Nothing is called.">
      <form onSubmit={(event) => { event.preventDefault(); ask.mutate() }}>
        <Bar>
          <TextField value={who} onChange={setWho} isRequired><Label>For whom</Label><Input placeholder="user:carol" /></TextField>
          <TextField value={tool} onChange={setTool} isRequired><Label>Which tool</Label><Input placeholder="shop.refund" /></TextField>
          <TextField value={agent} onChange={setAgent}><Label>By which agent, if any</Label><Input /></TextField>
          <TextField value={given} onChange={give}><Label>With which arguments</Label><Input spellCheck={false} /></TextField>
          <Button type="submit" look="main" isDisabled={ask.isPending}>Tell me</Button>
        </Bar>
      </form>
      {ask.error && <p role="alert">{ask.error.message}</p>}
      {said && <div role="status">
        <p><Aspect {...EFFECTS[said.decision]} /></p>
        <p>{said.reason} Decided by <b>{said.rule}</b>{said.approvers?.length ? <>; {several(said.approvers.map(person), 'or')} would be asked</> : ''}.</p>
        {said.shadow?.length ? <p className="quiet">Rules that are only noted would have said: {said.shadow.join(', ')}</p> : null}
        <details><summary>All rules that led to it</summary><Value value={said.rules} /></details>
      </div>}
    </Board>
  )
}
