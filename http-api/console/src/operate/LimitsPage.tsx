import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { gateway, unwrap, read, type Schemas } from '../api/gateway'
import { name } from '../pages/decision'
import { Button } from '../ui/Button'
import { editable, FormDialog, json, type FormValues } from '../ui/Form'
import { dollars } from '../ui/runs'
import { Page } from '../ui/Shell'
import { Card, Table } from '../ui/Table'
import { moment } from '../ui/time'
import { duration } from '../workflow/names'
import { describeScope, sortUsage } from './budgets'
import { usePages } from './usePages'

type Budget = Schemas['Budget']

const USAGE_ROWS = 5
const PERIODS: Record<string, string | undefined> = { '1 hour': 'PT1H', '1 day': 'P1D', '1 week': 'P7D', 'calendar week': 'P1W', 'calendar month': 'P1M', '30 days': 'P30D', 'all time': undefined }

export default function LimitsPage() {
  const budgets = usePages(['/v1/budgets'], (cursor, signal) => unwrap(gateway.GET('/v1/budgets', { params: { query: { cursor } }, signal })))
  const freezes = usePages(['/v1/freezes'], (cursor, signal) => unwrap(gateway.GET('/v1/freezes', { params: { query: { cursor } }, signal })), 5_000)
  return (
    <Page title={freezes.rows.length > 0 ? (freezes.rows.some(({ scope }) => scope === 'everything') ? 'All calls are frozen' : 'Some calls are frozen') : 'Limits'} lead="Budgets limit spending and call rates. A freeze stops calls in an emergency."
      actions={<FormDialog button="Freeze …" title="Freeze calls" act="Freeze" look="plain" stop fields={[{ name: 'scope', label: 'Scope', needed: true, value: 'everything', hint: 'everything, agent:NAME, tool:NAME or namespace:NAME' }, { name: 'reason', needed: true }]}
        send={({ scope, reason }) => unwrap(gateway.POST('/v1/freezes', { body: { scope: scope!, reason: reason! } }))}><p>New calls in this scope stop within two seconds. They wait until you unfreeze the scope and do not fail.</p></FormDialog>}>
      {freezes.rows.length > 0 && <Card title="Active freezes">
        <Table label="Active freezes" rows={freezes.rows} of={({ id }) => id} more={freezes.more} empty="" columns={[
          { name: 'Scope', show: ({ scope }) => scope.replace(':', ' ') }, { name: 'Reason', show: ({ reason }) => reason }, { name: 'Frozen by', show: ({ by }) => name(by) }, { name: 'Since', show: ({ at }) => moment(at) },
          { name: 'Actions', acts: true, show: ({ id, scope }) => <FormDialog button="Unfreeze …" title={`Unfreeze ${scope.replace(':', ' ')}?`} act="Unfreeze" fields={[]} send={() => unwrap(gateway.DELETE('/v1/freezes/{id}', { params: { path: { id } } }))} /> },
        ]} />
      </Card>}
      <Card title="Budgets" actions={<FormDialog button="New budget …" title="New budget" act="Save" look="plain" send={create}
        fields={[{ name: 'name', needed: true }, { name: 'scope', label: 'Scope', value: 'tenant', hint: 'tenant, key:service:NAME, model:PROVIDER/MODEL, agent:NAME, tool:NAME or namespace:NAME' }, { name: 'money', label: 'Cost (USD)' }, { name: 'calls' }, { name: 'tokens' }, { name: 'period', label: 'Period', options: Object.keys(PERIODS), value: '1 day' }, { name: 'timeZone', label: 'Time zone', hint: 'For periods of a day or longer, such as Europe/Berlin. The default is UTC.' },
          { name: 'warn', label: 'Channels to warn', hint: 'Names of notification channels, separated by commas.' }, { name: 'percent', label: 'Warning threshold (%)', hint: 'The default is 80.' },
          { name: 'unpriced', label: 'Models without a price', options: ['report', 'refuse'], value: 'report' }, { name: 'onLimit', label: 'When the limit is reached', options: ['fail', 'wait'], value: 'fail' }]} />}>
        <Table label="Budgets" rows={budgets.rows} of={({ name: budget }) => budget!} more={budgets.more} empty={budgets.ready ? 'No budgets yet, so spending is unlimited. Select “New budget” to set a limit.' : '…'} columns={[
          { name: 'Name', show: ({ name: budget }) => budget }, { name: 'Scope', show: ({ scope }) => describeScope(scope) }, { name: 'Limit', show: limits },
          { name: 'Used', show: ({ name: budget }) => <Used name={budget!} /> },
          { name: 'At the limit', show: ({ onLimit }) => (onLimit === 'wait' ? 'Runs wait' : 'Calls fail') },
          { name: 'Actions', acts: true, show: (budget) => <BudgetActions budget={budget} /> },
        ]} />
      </Card>
    </Page>
  )
}

/** A budget is edited as JSON, because the form for a new budget does not have every field. */
function BudgetActions({ budget }: { budget: Budget }) {
  const params = { path: { name: budget.name! } }
  return (
    <>
      <FormDialog button="Edit …" title={`Edit ${budget.name}`} act="Save" fields={[{ name: 'definition', needed: true, lines: 16, hint: 'JSON. Saving keeps the recorded usage.', value: editable(budget) }]}
        send={async ({ definition }) => unwrap(gateway.PUT('/v1/budgets/{name}', { params, body: json(definition!) as Budget }))} />
      <FormDialog button="Delete …" title={`Delete ${budget.name}?`} act="Delete" stop fields={[]} send={() => unwrap(gateway.DELETE('/v1/budgets/{name}', { params }))} />
    </>
  )
}

const CALENDAR_UNITS: Record<string, string | undefined> = { W: 'week', M: 'month', Y: 'year' }

function interval(iso: string) {
  const [, count, letter = ''] = /^P(\d+)([WMY])$/.exec(iso) ?? []
  const unit = CALENDAR_UNITS[letter]
  return (unit ? formatCount(Number(count), unit) : duration(iso)).replace(/^1 (\w+)$/, '$1')
}

function limits({ limits: most = {}, period, timeZone, warn, rate, concurrency }: Budget): string {
  const said = [most.money !== undefined && dollars(most.money), most.calls !== undefined && formatCount(most.calls, 'call'), most.tokens !== undefined && formatCount(most.tokens, 'token'), most.time && duration(most.time)].filter(Boolean).join(', ')
  return [said && `${said}${period ? ` per ${interval(period)}${timeZone ? ` (${timeZone})` : ''}` : ' in total'}`, rate && `${formatCount(rate.calls, 'call')} ${rate.per ? `per ${interval(rate.per)}` : 'per second'}`, concurrency && `${concurrency} concurrent`, warn && `warns at ${warn.percent} %`].filter(Boolean).join('; ')
}

function Used({ name: budget }: { name: string }) {
  const [all, showAll] = useState(false)
  const { usage = [], unpricedModels = [], limits: most } = useQuery(read('/v1/budgets/{name}', { path: { name: budget } })).data ?? {}
  if (usage.length === 0) return <span className="quiet">None</span>
  return (
    <ul>
      {sortUsage(usage, most).slice(0, all ? undefined : USAGE_ROWS).map(({ value, used }, i) => <li key={value ?? i}>{value && `${value}: `}{dollars(used.money)}, {formatCount(used.calls, 'call')}{most?.tokens !== undefined && `, ${formatCount(used.tokens, 'token')}`}</li>)}
      {usage.length > USAGE_ROWS && <li><Button look="quiet" onPress={() => showAll(!all)}>{all ? 'Show fewer' : `Show ${(usage.length - USAGE_ROWS).toLocaleString('en')} more`}</Button></li>}
      {unpricedModels.length > 0 && <li>Not counted, because no price is set: {unpricedModels.join(', ')}</li>}
    </ul>
  )
}

function formatCount(count: number, noun: string) {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`
}

/** Asks the gateway, because the table may be out of date or show only the first page. */
async function exists(budget: string, cursor?: string): Promise<boolean> {
  const { items, nextCursor } = await unwrap(gateway.GET('/v1/budgets', { params: { query: { cursor } } }))
  return items.some((each) => each.name === budget) || (!!nextCursor && exists(budget, nextCursor))
}

async function create({ name: budget, scope, money, calls, tokens, period, timeZone = '', warn = '', percent, unpriced, onLimit }: FormValues) {
  if (await exists(budget!)) throw new Error(`A budget named “${budget}” already exists. Choose another name, or select “Edit” beside that budget.`)
  const number = (text = '') => (text.trim() === '' ? undefined : Number(text))
  const channels = warn.split(',').map((channel) => channel.trim()).filter(Boolean)
  const warning = channels.length > 0 || number(percent) !== undefined ? { channels, percent: number(percent) } : undefined
  const body = { ...(scope && scope !== 'tenant' && { scope }), limits: { money: number(money), calls: number(calls), tokens: number(tokens) }, period: PERIODS[period!], timeZone: timeZone.trim() || undefined, warn: warning, unpriced, onLimit: onLimit as 'fail' | 'wait' }
  return unwrap(gateway.PUT('/v1/budgets/{name}', { params: { path: { name: budget! } }, body: JSON.parse(JSON.stringify(body)) as Budget }))
}
