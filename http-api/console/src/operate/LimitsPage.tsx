import { useSuspenseQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, unwrap } from '../api/gateway'
import { wholeList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { deleteResource } from '../api/save'
import { ActionDialog } from '../forms/ActionDialog'
import { DialogButton } from '../forms/dialogs'
import { name } from '../pages/decision'
import { SaveWarnings } from '../ui/Notice'
import { Page } from '../ui/Shell'
import { Card, Table } from '../ui/Table'
import { moment } from '../ui/time'
import { useLongList } from '../ui/useLongList'
import { BudgetBalance } from '../usage/BudgetBalance'
import { BudgetCorrectionForm } from './BudgetCorrectionForm'
import { BudgetForm } from './BudgetForm'
import { budgetTitle, describeLimits, describeScope } from './budgets'
import { useLocalToolNames } from './localTools'
import { usePages } from './usePages'
import { useScopeChoices } from './useScopeChoices'

export default function LimitsPage() {
  const mayRead = usePermissions()('admin:freeze:read')
  const mayFreeze = usePermissions()('admin:freeze:write')
  const freezes = usePages(['/v1/freezes', mayRead], async (cursor, signal) => (mayRead ? unwrap(gateway.GET('/v1/freezes', { params: { query: { cursor } }, signal })) : { items: [] }), 5_000)
  const title = freezes.rows.length === 0 ? 'Limits' : freezes.rows.some(({ scope }) => scope === 'everything') ? 'All calls are frozen' : 'Some calls are frozen'
  return (
    <Page title={title} lead="Budgets limit spending and call rates. A freeze stops calls in an emergency." actions={mayFreeze && <Freeze />}>
      {freezes.rows.length > 0 && (
        <Card title="Active freezes">
          <Table label="Active freezes" rows={freezes.rows} of={({ id }) => id} more={freezes.more} empty="" columns={[
            { name: 'Scope', show: ({ scope }) => scope.replace(':', ' ') },
            { name: 'Reason', show: ({ reason }) => reason },
            { name: 'Frozen by', show: ({ by }) => name(by) },
            { name: 'Since', show: ({ at }) => moment(at) },
            { name: 'Actions', acts: true, show: ({ id, scope }) => mayFreeze && (
              <ActionDialog button="Unfreeze …" title={`Unfreeze ${scope.replace(':', ' ')}?`} act="Unfreeze"
                send={() => unwrap(gateway.DELETE('/v1/freezes/{id}', { params: { path: { id } } }))} />
            ) },
          ]} />
        </Card>
      )}
      <Budgets />
    </Page>
  )
}

function Freeze() {
  const localTools = useLocalToolNames().map((tool) => ({ value: `tool:${tool}`, label: `local tool ${tool}` }))
  const choices = [{ value: 'everything' }, ...useScopeChoices('user'), ...localTools]
  return (
    <ActionDialog button="Freeze …" title="Freeze calls" act="Freeze" look="plain" stop
      fields={[{ name: 'scope', needed: true, value: 'everything', choices, allowCustom: true }, { name: 'reason', needed: true }]}
      send={({ scope, reason }) => unwrap(gateway.POST('/v1/freezes', { body: { scope: scope!, reason: reason! } }))}>
      <p>New calls in this scope stop within two seconds. Runs wait until you unfreeze the scope, and direct model calls fail. Calls of a frozen local tool are denied. Enter tool:NAME for one that is not listed.</p>
    </ActionDialog>
  )
}

function Budgets() {
  const all = useSuspenseQuery(wholeList('/v1/budgets')).data
  const budgets = useLongList(all, 'Search budgets', (budget) => `${budget.name} ${describeScope(budget.scope)}`, 10)
  const mayWrite = usePermissions()('admin:budget:write')
  const [saved, setSaved] = useState<unknown>()
  return (
    <Card title="Budgets" actions={mayWrite && <DialogButton button="New budget …" look="plain"><BudgetForm done={setSaved} /></DialogButton>}>
      <SaveWarnings saved={saved} />
      {budgets.search}
      <Table label="Budgets" rows={budgets.rows} of={(budget) => budget.name!} more={budgets.more}
        empty={all.length > 0 ? 'No budget matches this search.' : 'No budgets yet, so spending is unlimited. Select “New budget” to set a limit.'} columns={[
          { name: 'Name', wraps: true, show: (budget) => budgetTitle(budget.name!) },
          { name: 'Scope', show: ({ scope }) => describeScope(scope) },
          { name: 'Limit', show: describeLimits },
          { name: 'Balance', show: (budget) => <>
            <BudgetBalance name={budget.name!} />
            {mayWrite && (budget.limits || budget.allowances) && <DialogButton button="Correct …"><BudgetCorrectionForm name={budget.name!} /></DialogButton>}
          </> },
          { name: 'At the limit', show: ({ onLimit }) => (onLimit === 'wait' ? 'Runs wait' : 'Calls fail') },
          { name: 'Actions', acts: true, show: (budget) => budget.source === 'team' ? <Link to="/teams/$name" params={{ name: budget.name!.split(':')[1]! }}>Open the team</Link> : mayWrite && <>
            <DialogButton button="Edit …"><BudgetForm budget={budget} done={setSaved} /></DialogButton>
            <ActionDialog button="Delete …" title={`Delete ${budget.name}?`} act="Delete" stop
              resource={budget} send={(_, seen) => deleteResource('/v1/budgets/{name}', { params: { path: { name: budget.name! } } }, seen)}>
              <p>Its calls are then no longer limited, and the usage that it has counted is discarded.</p>
            </ActionDialog>
          </> },
        ]} />
    </Card>
  )
}
