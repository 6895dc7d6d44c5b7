import { useSuspenseQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Schemas } from '../api/gateway'
import { wholeList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { deleteResource } from '../api/save'
import { DialogButton } from '../forms/dialogs'
import { DeleteDialog } from '../ui/DeleteDialog'
import { SaveWarnings } from '../ui/Notice'
import { countOf, plainDuration } from '../ui/quantities'
import { Page } from '../ui/Shell'
import { Card, Table } from '../ui/Table'
import { describeConditions } from './routeConditions'
import { RouteForm } from './RouteForm'
import { describeModelOptions } from './routeOptions'
import { positions, toRows } from './routeSteps'

type Route = Schemas['ModelRoute']

export default function RoutesPage() {
  const routes = useSuspenseQuery(wholeList('/v1/model-routes')).data
  const mayWrite = usePermissions()('admin:model-route:write')
  const [saved, setSaved] = useState<unknown>()
  return (
    <Page title="Routes" lead="A route is a name for a list of models. If a model fails, the call goes to the next one."
      actions={mayWrite && <DialogButton button="New route …" look="main"><RouteForm done={setSaved} /></DialogButton>}>
      <SaveWarnings saved={saved} />
      <Card title={countOf(routes.length, 'route')}>
        <Table label="Routes" rows={routes} of={({ name }) => name!} empty="No routes yet. An administrator can create one with “New route”." columns={[
          { name: 'Name', show: ({ name, description }) => <>{name}{description && <p className="quiet">{description}</p>}</> },
          { name: 'Models', show: (route) => <Models route={route} /> },
          { name: 'Options', show: describeOptions },
          { name: 'Actions', acts: true, show: (route) => mayWrite && <>
            <DialogButton button="Edit …"><RouteForm route={route} done={setSaved} /></DialogButton>
            <DeleteDialog kind="model-route" name={route.name!} resource={route} remove={(seen) => deleteResource('/v1/model-routes/{name}', { params: { path: { name: route.name! } } }, seen)}>
              <p>Clients can then no longer use it as their model.</p>
            </DeleteDialog>
          </> },
        ]} />
      </Card>
    </Page>
  )
}

function Models({ route }: { route: Route }) {
  const rows = toRows(route.models)
  const order = positions(rows)
  return (
    <ol>
      {rows.map(({ id, target, weight }, i) => {
        const isShared = order.filter((position) => position === order[i]).length > 1
        const notes = [isShared && `weight ${weight}`, describeConditions(target.when), describeModelOptions(target)].filter(Boolean).join('; ')
        return <li key={id}>{order[i]! + 1}. {target.model} {notes && <span className="quiet">{notes}</span>}</li>
      })}
    </ol>
  )
}

const describeOptions = ({ retries = 1, firstToken, cache, live, cacheMarkers, content }: Route): string => [
  retries === 1 ? '1 retry' : `${retries} retries`,
  firstToken && `first token within ${plainDuration(firstToken)}`,
  cache && `cached for ${plainDuration(cache)}`,
  live === false && 'holds text for a fallback',
  cacheMarkers === false && 'adds no cache markers',
  content === 'metadata' && 'stores only metadata',
].filter(Boolean).join(', ')
