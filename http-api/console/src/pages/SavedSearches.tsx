import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { randomId, read } from '../api/gateway'
import { asSeen, deleteResource, NEW, saveResource } from '../api/save'
import { ActionDialog } from '../forms/ActionDialog'
import { SelectInput } from '../forms/inputs'
import { Button } from '../ui/Button'
import { toValues } from '../ui/listState'
import type { ListAddress } from '../ui/useListRows'

/** Chooses, saves and deletes the user's searches for runs. A search keeps the filters, but not the order. */
export function SavedSearches({ address: { values, change } }: { address: ListAddress }) {
  const cache = useQueryClient()
  const filters = toValues({ ...values, orderBy: undefined }) as Record<string, string>
  const saved = useQuery(read('/v1/searches')).data?.items ?? []
  const current = saved.find(({ query }) => JSON.stringify(toValues(query)) === JSON.stringify(filters))
  const forget = useMutation({
    mutationFn: (shown: { id: string }) =>
      deleteResource('/v1/searches/{name}', { params: { path: { name: shown.id } } }, asSeen(shown)),
    onSettled: () => cache.invalidateQueries({ queryKey: ['/v1/searches'] }),
  })
  const cleared = Object.fromEntries(Object.keys(filters).map((name) => [name, undefined]))
  const save = (title: string) =>
    saveResource(
      '/v1/searches/{name}',
      { params: { path: { name: randomId() } }, body: { title, query: filters } },
      NEW,
    )
  return (
    <>
      {saved.length > 0 && (
        <SelectInput
          label="Saved searches"
          none="None"
          options={Object.fromEntries(saved.map(({ id, title }) => [id, title]))}
          value={current?.id}
          onChange={(chosen) => change({ ...cleared, ...saved.find(({ id }) => id === chosen)?.query })}
        />
      )}
      {current && <Button onPress={() => forget.mutate(current)}>Delete saved search</Button>}
      {!current && Object.keys(filters).length > 0 && (
        <ActionDialog
          button="Save search …"
          title="Save search"
          act="Save"
          fields={[
            { name: 'title', needed: true, hint: 'Saved searches are private and available on all your devices' },
          ]}
          send={({ title }) => save(title.trim())}
        />
      )}
    </>
  )
}
