import { useNavigate } from '@tanstack/react-router'
import { ApiError, gateway, unwrap } from '../api/gateway'
import { saveDraft } from '../editor/draft'
import { DeleteDialog } from '../ui/DeleteDialog'
import { countOf } from '../ui/quantities'

/** Deletes a workflow with all its versions and this browser's draft. */
export function DeleteWorkflow({ namespace, name }: { namespace: string; name: string }) {
  const navigate = useNavigate()
  const leave = () => {
    saveDraft(namespace, name, null)
    return navigate({ to: '/workflows' })
  }
  return (
    <DeleteDialog kind="workflow" name={`${namespace}/${name}`} remove={() => deleteVersions(namespace, name)} done={leave}>
      <p>All its versions and your draft are deleted, and its trigger stops. A version with an active run cannot be deleted.</p>
    </DeleteDialog>
  )
}

/** Deletes the oldest version first, so that a refusal never makes an older version the one that runs. */
async function deleteVersions(namespace: string, name: string) {
  const versions = await listVersions(namespace, name)
  for (const [deleted, version] of versions.entries()) {
    try {
      await unwrap(gateway.DELETE('/v1/workflows/{namespace}/{name}/{version}', { params: { path: { namespace, name, version } } }))
    } catch (error) {
      const progress = deleted > 0 ? ` Already deleted: ${countOf(deleted, 'older version')}.` : ''
      throw new Error(`Version ${version} was not deleted. ${(error as Error).message}${progress}`, { cause: error })
    }
  }
}

async function listVersions(namespace: string, name: string): Promise<string[]> {
  const all: { version: string; createdAt?: string }[] = []
  let cursor: string | undefined
  try {
    do {
      const page = await unwrap(gateway.GET('/v1/workflows/{namespace}/{name}', { params: { path: { namespace, name }, query: { limit: 200, cursor } } }))
      all.push(...page.items)
      cursor = page.nextCursor
    } while (cursor)
  } catch (error) {
    // A draft that was never published has no versions.
    if (!(error instanceof ApiError && error.problem.status === 404)) throw error
  }
  return all.toSorted((a, b) => Date.parse(a.createdAt ?? '') - Date.parse(b.createdAt ?? '')).map(({ version }) => version)
}
