import { useQuery } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { read, type Schemas } from '../api/gateway'
import type { Seen } from '../api/save'
import { ActionDialog } from '../forms/ActionDialog'
import { Notice } from './Notice'
import { countOf } from './quantities'

/** The query for the resources that refer to a resource. */
export const references = (kind: string, name: string) => ({ ...read('/v1/references', { query: { kind: kind as 'secret', name } }), staleTime: 0 })

/** Names each user once, and counts those that the gateway did not list. */
export function describeUsers({ items, hidden = 0, omitted = 0 }: Schemas['ResourceUsers']): string[] {
  // The ID of a key means nothing to a reader, so keys are counted.
  const keys = new Set(items.filter(({ kind }) => kind === 'key').map(({ name }) => name)).size
  const named = new Set(items.map(({ kind, name }) => (kind === 'key' ? countOf(keys, 'API key') : `${kind.replaceAll('-', ' ')} ${name}`)))
  return [...named, ...(hidden + omitted > 0 ? [`${hidden + omitted} that cannot be listed here`] : [])]
}

interface DeleteDialogProps<Resource> {
  /** The kind as `GET /v1/references` names it, such as `secret`. */
  kind: string
  name: string
  resource: Resource
  /** Sends the request. `inUse` is true if the dialog has shown users of the resource, so the user has confirmed that. */
  remove: (seen: Seen<Resource>, inUse: boolean) => Promise<unknown>
  /** Runs after the deletion, for example to leave the resource's page. */
  done?: () => unknown
  look?: 'quiet' | 'plain' | 'stop'
  children?: ReactNode
}

/** A button that deletes a resource after a dialog has named the resources that use it. */
export function DeleteDialog<Resource>({ kind, name, resource, remove, done, look, children }: DeleteDialogProps<Resource>) {
  // The dialog's content starts this query, so that a table does not send one request for each row.
  const users = useQuery({ ...references(kind, name), enabled: false })
  const inUse = !!users.data && describeUsers(users.data).length > 0
  return (
    <ActionDialog button="Delete …" title={`Delete ${name}?`} act={inUse ? 'Delete anyway' : 'Delete'} stop look={look} ready={!users.isFetching}
      resource={resource} send={(_, seen) => remove(seen, inUse)} done={done} failed={() => void users.refetch()}>
      <Users kind={kind} name={name} />
      {children}
    </ActionDialog>
  )
}

function Users({ kind, name }: { kind: string; name: string }) {
  const { data, error } = useQuery(references(kind, name))
  if (error) return <Notice>The gateway could not check whether {name} is in use. {error.message}</Notice>
  if (!data) return <p className="quiet" role="status">Checking whether it is in use …</p>
  const users = describeUsers(data)
  if (users.length === 0) return <p>No other resource refers to it.</p>
  return (
    <Notice>
      <p>It is in use. These may stop working:</p>
      <ul>{users.map((user) => <li key={user}>{user}</li>)}</ul>
    </Notice>
  )
}
