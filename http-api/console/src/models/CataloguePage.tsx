import { useSuspenseQuery } from '@tanstack/react-query'
import { countOf } from '../ui/quantities'
import { Page } from '../ui/Shell'
import { Card } from '../ui/Table'
import { ModelTable } from './ModelTable'
import { NoModels } from './NoModels'
import { ownModels } from './ownModels'

export default function CataloguePage() {
  const models = useSuspenseQuery(ownModels).data
  return (
    <Page title="Models" lead="You may call these models. Prices are in US dollars per million tokens, and sizes are in tokens.">
      <Card title={countOf(models.length, 'model')}>{models.length > 0 ? <ModelTable models={models} firstRows={20} /> : <NoModels />}</Card>
    </Page>
  )
}
