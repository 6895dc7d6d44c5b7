import { useQuery } from '@tanstack/react-query'
import { DialogForm } from '../forms/dialogs'
import { Notice } from '../ui/Notice'
import { Table } from '../ui/Table'
import { useLongList } from '../ui/useLongList'
import { previewSafeDefaults, turnOnSafeDefaults } from './separation'

/** Turns the safe defaults on, after it has shown what would stop working. */
export function SafeDefaultsForm() {
  const { data, error } = useQuery({
    queryKey: ['safe defaults dry run'],
    queryFn: previewSafeDefaults,
    gcTime: 0,
    retry: false,
  })
  const stopped = [
    ...(data?.keys ?? []).map(({ id, principal, reason }) => ({ name: `key ${id} of ${principal}`, reason })),
    ...(data?.definitions ?? []).map(({ kind, name, reason }) => ({ name: `${kind} ${name}`, reason })),
  ]
  const list = useLongList(stopped, 'Search the list', ({ name }) => name, 8)
  return (
    <DialogForm title="Turn the safe defaults on?" act="Turn on" send={() => turnOnSafeDefaults(data?.seen)}>
      <p>Teams are then separated, and a key has only what its team and its roles give it.</p>
      <p>Members cannot get around a tool’s safeguards, and a leaver’s work pauses. You can undo this step.</p>
      {error && <Notice tone="failure">The gateway could not check what would stop working. {error.message}</Notice>}
      {!data && !error && (
        <p className="quiet" role="status">
          Checking what would stop working …
        </p>
      )}
      {data && stopped.length === 0 && <Notice tone="success">No key or definition is known to stop working.</Notice>}
      {stopped.length > 0 && (
        <>
          {list.search}
          <Table
            label="Keys and definitions that would stop working"
            rows={list.rows}
            of={({ name }) => name}
            more={list.more}
            empty="Nothing matches this search."
            columns={[
              { name: 'Would stop working', wraps: true, show: ({ name }) => name },
              { name: 'Reason', wraps: true, show: ({ reason }) => reason },
            ]}
          />
        </>
      )}
      {data?.notice && <p className="quiet">{data.notice}</p>}
    </DialogForm>
  )
}
