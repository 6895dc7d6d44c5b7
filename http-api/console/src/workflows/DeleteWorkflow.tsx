import { useQuery } from '@tanstack/react-query'
import { useNavigate } from '@tanstack/react-router'
import { load, nullIfAbsent } from '../api/gateway'
import { deleteResource, type Seen } from '../api/save'
import { saveDraft } from '../editor/draft'
import { DeleteDialog } from '../ui/DeleteDialog'

/** Deletes a workflow with all its versions and this browser's draft. */
export function DeleteWorkflow({ namespace, name }: { namespace: string; name: string }) {
  const navigate = useNavigate()
  const params = { path: { namespace, name } }
  // A draft that was never published has no versions.
  const stored = useQuery({ queryKey: ['versions', namespace, name, 'page'], queryFn: () => load('/v1/workflows/{namespace}/{name}', params).catch(nullIfAbsent) })
  async function remove(seen: Seen | null | undefined) {
    if (seen === undefined) throw new Error('The versions could not be loaded. Reload the page.')
    if (seen) await deleteResource('/v1/workflows/{namespace}/{name}', { params }, seen)
  }
  const leave = () => {
    saveDraft(namespace, name, null)
    return navigate({ to: '/workflows' })
  }
  if (stored.isPending) return null
  return (
    <DeleteDialog kind="workflow" name={`${namespace}/${name}`} resource={stored.data} remove={remove} done={leave}>
      <p>All its versions and your draft are deleted, and its trigger stops. A version with an active run cannot be deleted.</p>
    </DeleteDialog>
  )
}
