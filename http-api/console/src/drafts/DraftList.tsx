import { useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import type { Schemas } from '../api/gateway'
import { fetchAll } from '../api/lists'
import { Notice } from '../ui/Notice'
import { Card, Table } from '../ui/Table'
import { timestamp } from '../ui/time'
import { useLongList } from '../ui/useLongList'
import { formatPrincipal, heading } from '../workflow/names'
import type { Owner } from './api'

/** Lists the drafts of agents or crews, if there are any. */
export function DraftList({ kind }: Pick<Owner, 'kind'>) {
  const path = `/v1/drafts/${kind}s`
  const { data = [], error } = useQuery({ queryKey: [path], queryFn: ({ signal }) => fetchAll<Schemas['DraftPage']['items'][number]>(path, {}, signal), staleTime: 0 })
  const { search, rows, more } = useLongList(data, 'Search drafts', ({ name }) => name)
  if (data.length === 0) return error && <Notice>The drafts could not be loaded. {error.message}</Notice>
  return (
    <Card title="Drafts" lead="A draft has no effect until it is published.">
      {search}
      <Table label="Drafts" rows={rows} of={({ name }) => name} more={more} empty="No draft matches." columns={[
        { name: 'Name', show: ({ name }) => <Link to={`/${kind}s/$name`} params={{ name }}>{heading(name)}</Link> },
        { name: 'Effect', show: ({ baseVersion }) => (baseVersion ? `Changes version ${baseVersion}` : `Adds the ${kind}`) },
        { name: 'Saved by', show: ({ author }) => formatPrincipal(author) },
        { name: 'Saved', show: ({ updatedAt }) => timestamp(updatedAt) },
      ]} />
    </Card>
  )
}
