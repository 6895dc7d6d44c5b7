import { useQuery, useSuspenseQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, read, unwrap } from '../api/gateway'
import { useList } from '../api/lists'
import { ActionDialog } from '../forms/ActionDialog'
import { DialogForm } from '../forms/dialogs'
import { useNameChoices } from '../forms/useChoices'
import { expiryAfter, LIFETIMES } from '../keys/lifetimes'
import { sourceOf } from '../tools/toolSources'
import { Notice } from '../ui/Notice'
import { MultiPicker, Picker } from '../ui/Picker'
import { Table } from '../ui/Table'
import { timestamp } from '../ui/time'

/** Lends the viewer's connection to one agent. */
export function LoanForm({ server }: { server: string }) {
  const agents = useNameChoices('/v1/agents')
  // A tool that another team shares does not name its server.
  const offered = useList('/v1/tools', 'tool:read').filter((tool) => (sourceOf(tool).name || tool.name) === server || (!tool.config && tool.name.startsWith(server)))
  const [agent, setAgent] = useState('')
  const [tools, setTools] = useState<string[]>([])
  const [days, setDays] = useState('30')
  const lend = () => unwrap(gateway.POST('/v1/me/connections/{server}/grants', { params: { path: { server } }, body: { agent, tools, until: expiryAfter(days)! } }))
  return (
    <DialogForm title={`Lend ${server} to an agent`} act="Lend" send={lend}>
      <p>The agent calls these tools under your account whenever it works for somebody who has no connection. Everybody who may use or edit the agent can make it do so.</p>
      <Picker label="Agent" options={agents} allowCustom value={agent} onChange={setAgent} hint="For an external agent, type the principal of its key, such as service:support/bot." />
      <MultiPicker label="Tools" options={offered.map(({ name }) => name)} allowCustom values={tools} onChange={setTools} />
      <Picker label="Ends" options={LIFETIMES.filter(({ value }) => value !== 'never')} value={days} onChange={(next) => setDays(next || days)} />
      <WaitingCalls server={server} agent={agent} tools={tools} />
    </DialogForm>
  )
}

/** Shows the calls that the loan would send at once. */
function WaitingCalls({ server, agent, tools }: { server: string; agent: string; tools: string[] }) {
  const { data } = useQuery({ ...read('/v1/me/connections/{server}/grants', { path: { server }, query: { agent } }), enabled: agent !== '', refetchInterval: 3000 })
  if (!data || tools.length === 0) return <Notice>If calls of this agent are already waiting for these tools, they are sent under your account as soon as you lend them.</Notice>
  const calls = (data.waiting ?? []).filter(({ tool }) => !tool || tools.includes(tool)).map((call, index) => ({ ...call, index }))
  if (calls.length === 0 && !data.moreWaiting) return <p className="quiet">No call of this agent is waiting for these tools.</p>
  return (
    <>
      <Notice>These waiting calls{data.moreWaiting && ', and perhaps others,'} are sent under your account as soon as you lend. Have unwanted runs cancelled first.</Notice>
      <Table label="Waiting calls" rows={calls} of={({ index }) => String(index)} empty="" columns={[
        { name: 'Tool', wraps: true, show: ({ tool }) => tool ?? 'Not recorded' },
        { name: 'For', wraps: true, show: ({ run, owner }) => (run ? <Link to="/runs/$id" params={{ id: run }}>{owner}</Link> : 'Somebody else') },
        { name: 'Started', show: ({ startedAt }) => timestamp(startedAt) },
      ]} />
    </>
  )
}

/** Lists the loans of one connection, if it has any. */
export function LoanTable({ server }: { server: string }) {
  const loans = useSuspenseQuery(read('/v1/me/connections/{server}/grants', { path: { server } })).data.items
  return loans.length > 0 && (
    <Table label={`Loans of ${server}`} rows={loans} of={({ id }) => id} empty="" columns={[
      { name: 'Lent to', wraps: true, show: ({ agent }) => agent },
      { name: 'Tools', wraps: true, show: ({ tools }) => tools.join(', ') },
      { name: 'Until', show: ({ until }) => timestamp(until) },
      { name: 'Actions', acts: true, show: ({ id, agent }) => (
        <ActionDialog button="End …" title={`End the loan to ${agent}?`} act="End loan" stop
          send={() => unwrap(gateway.DELETE('/v1/me/connections/{server}/grants/{id}', { params: { path: { server, id } } }))}>
          <p>Its next call waits until the owner of its run connects an account.</p>
        </ActionDialog>
      ) },
    ]} />
  )
}
