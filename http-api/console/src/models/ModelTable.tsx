import { Link } from '@tanstack/react-router'
import { Table } from '../ui/Table'
import { useLongList } from '../ui/useLongList'
import { formatPrice, type OwnModel } from './ownModels'

const figure = (value: number | undefined, format: (value: number) => string) => (value === undefined ? <span className="quiet">Not listed</span> : format(value))
const tokens = (count: number) => count.toLocaleString('en')

/** Lists models with their prices and sizes. Each links to the playground. */
export function ModelTable({ models, firstRows }: { models: OwnModel[]; firstRows: number }) {
  const { search, rows, more } = useLongList(models, 'Search models', ({ id }) => id, firstRows)
  return (
    <>
      {search}
      <Table label="Models" rows={rows} of={({ id }) => id} more={more} empty="No model matches this search." columns={[
        { name: 'Model', wraps: true, show: ({ id, models: targets }) => <>{id}{targets && <p className="quiet">Routes to {targets.join(', ')}</p>}</> },
        { name: 'Input price', figures: true, show: ({ pricing }) => figure(pricing?.input, formatPrice) },
        { name: 'Output price', figures: true, show: ({ pricing }) => figure(pricing?.output, formatPrice) },
        { name: 'Context', figures: true, show: (model) => figure(model.max_input_tokens, tokens) },
        { name: 'Longest reply', figures: true, show: (model) => figure(model.max_tokens, tokens) },
        { name: 'Actions', acts: true, show: ({ id }) => <Link to="/playground" search={{ model: id } as never} aria-label={`Try ${id}`}>Try</Link> },
      ]} />
    </>
  )
}
