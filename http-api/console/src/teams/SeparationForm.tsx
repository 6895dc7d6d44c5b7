import { useQuery } from '@tanstack/react-query'
import { DialogForm } from '../forms/dialogs'
import { Notice } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { Table } from '../ui/Table'
import { useLongList } from '../ui/useLongList'
import { previewSeparation, separateTeams } from './separation'

/** Turns separation on, after it has shown the keys that would lose access. */
export function SeparationForm() {
  const { data: preview, error } = useQuery({ queryKey: ['separation dry run'], queryFn: previewSeparation, gcTime: 0, retry: false })
  const data = preview && (preview.keys ?? [])
  const keys = useLongList(data ?? [], 'Search keys', ({ id, principal }) => `${id} ${principal}`, 8)
  return (
    <DialogForm title="Turn separation on?" act="Turn on" send={() => separateTeams(preview?.seen)}>
      <p>People and keys then see only their own content and that of their teams. You can turn it off again.</p>
      {error && <Notice tone="failure">The gateway could not check which keys lose access. {error.message}</Notice>}
      {!data && !error && <p className="quiet" role="status">Checking which keys lose access …</p>}
      {data?.length === 0 && <Notice tone="success">Judged by the audit log, no key loses access.</Notice>}
      {!!data?.length && <>
        <Notice>Judged by the audit log, {countOf(data.length, 'key')} would lose access.</Notice>
        {keys.search}
        <Table label="Keys that lose access" rows={keys.rows} of={({ id }) => id} more={keys.more} empty="No key matches this search." columns={[
          { name: 'Key', wraps: true, show: ({ id, principal }) => <>{principal}<p className="quiet">{id}</p></> },
          { name: 'Reason', show: ({ reason }) => reason },
        ]} />
      </>}
      {preview?.notice && <p className="quiet">{preview.notice}</p>}
    </DialogForm>
  )
}
