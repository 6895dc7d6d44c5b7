import { useSuspenseQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Schemas } from '../api/gateway'
import { wholeList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { deleteResource, type Seen } from '../api/save'
import { DialogButton } from '../forms/dialogs'
import { activityColumn } from '../problems/Activity'
import { Button } from '../ui/Button'
import { DeleteDialog } from '../ui/DeleteDialog'
import { amountText } from '../ui/formValues'
import { SaveWarnings } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { Page } from '../ui/Shell'
import { Card, Table } from '../ui/Table'
import { METHODS, methodOf } from './cloudAccess'
import { ConnectionResult, useConnectionTest } from './ConnectionTest'
import { ProviderForm } from './ProviderForm'

type Provider = Schemas['Provider']

const SHOWN_PRICES = 3

export default function ProvidersPage() {
  const providers = useSuspenseQuery(wholeList('/v1/providers')).data
  const may = usePermissions()
  const [saved, setSaved] = useState<Provider>()
  const test = useConnectionTest()
  const done = (provider: Provider) => {
    setSaved(provider)
    test.mutate({ name: provider.name! })
  }
  const remove = (name: string) => (seen: Seen, confirm: boolean) => deleteResource('/v1/providers/{name}', { params: { path: { name }, query: { confirm } } }, seen)
  return (
    <Page title="Providers" lead="A provider serves models. Changes apply at once, without a restart."
      actions={may('admin:provider:write') && <DialogButton button="Connect a provider …" look="main"><ProviderForm done={done} /></DialogButton>}>
      <SaveWarnings saved={saved} />
      <ConnectionResult key={test.variables?.name} test={test} />
      <Card title={countOf(providers.length, 'provider')}>
        <Table label="Providers" rows={providers} of={({ name, source }) => `${source} ${name}`} empty="No providers yet. An administrator can add one with “Connect a provider”." columns={[
          { name: 'Name', show: ({ name, kind, shadowed }) => <>{name}<p className="quiet">{shadowed ? 'Unused, because the settings define this name' : kind}</p></> },
          { name: 'Address', show: ({ baseUrl, region, location }) => baseUrl ?? region ?? location ?? <span className="quiet">Default</span> },
          { name: 'Credentials', show: (provider) => <Credentials provider={provider} /> },
          { name: 'Prices per million tokens', show: (provider) => <Prices provider={provider} /> },
          activityColumn('provider'),
          { name: 'Actions', acts: true, show: (provider) => <>
            {may('admin:provider:test') && <Button look="quiet" onPress={() => test.mutate({ name: provider.name! })}>Test</Button>}
            {may('admin:provider:write') && provider.source !== 'file' && <>
              <DialogButton button="Edit …"><ProviderForm provider={provider} done={done} /></DialogButton>
              <DeleteDialog kind="provider" name={provider.name!} resource={provider} remove={remove(provider.name!)} done={test.reset}>
                <p>Calls of its models will fail. Its secret is kept.</p>
              </DeleteDialog>
            </>}
          </> },
        ]} />
      </Card>
    </Page>
  )
}

function Credentials({ provider }: { provider: Provider }) {
  const method = methodOf(provider)
  if (method !== 'apiKey') return METHODS[method]
  return provider.apiKeySecret ?? <span className="quiet">{provider.source === 'file' ? 'From the settings' : 'None'}</span>
}

function Prices({ provider: { prices = {}, source } }: { provider: Provider }) {
  const all = Object.entries(prices)
  if (all.length === 0) return <span className="quiet">{source === 'file' ? 'From the settings' : 'Built-in and imported prices'}</span>
  return (
    <ul>
      {all.slice(0, SHOWN_PRICES).map(([model, { input, output }]) => (
        <li key={model}>{model === '*' ? 'All models' : model}: <span className="nowrap">${amountText(input)} in, ${amountText(output)} out</span></li>
      ))}
      {all.length > SHOWN_PRICES && <li className="quiet">and {all.length - SHOWN_PRICES} more</li>}
    </ul>
  )
}
