import type { Schemas } from '../api/gateway'

type Service = Pick<Schemas['OpenApiService'], 'operations' | 'tools'>
type Operation = Pick<Schemas['OpenApiPreview']['operations'][number], 'id' | 'risk'>
type Approval = Pick<NonNullable<Service['tools']>[string], 'approvers' | 'approval'>

/** Tells whether the operation changes data and is not yet a tool of the stored service. */
export const isNewWrite = (stored: Service | undefined, { id, risk }: Operation): boolean =>
  stored !== undefined && risk !== 'read' && !stored.operations?.includes(id)

/**
 * Returns the approval that a new tool inherits if all its peers require one.
 * Peers are the existing tools of the same risk, or else the existing write tools.
 */
export function inheritedApproval(stored: Service | undefined, operations: Operation[], operation: Operation): Approval | undefined {
  if (!stored || !isNewWrite(stored, operation)) return undefined
  const rulesOf = (wanted: string) => operations
    .filter(({ id, risk }) => (stored.tools?.[id]?.risk ?? risk) === wanted && stored.operations?.includes(id))
    .map(({ id }) => stored.tools?.[id])
  const same = rulesOf(operation.risk)
  const peers = same.length > 0 ? same : rulesOf('write')
  const [first] = peers
  return first && peers.every((rule) => rule?.approvers?.length) ? { approvers: first.approvers, approval: first.approval } : undefined
}
