import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { gateway, unwrap } from '../api/gateway'
import { diagnosis } from '../api/reads'
import { ActionDialog } from '../forms/ActionDialog'
import { Button } from '../ui/Button'
import { describeLoss } from './loss'
import css from './RunPage.module.css'

/** Resumes a suspended run. If a database failover affected it, the user first confirms the calls that may be repeated. */
export function ResumeButton({ id }: { id: string }) {
  const cache = useQueryClient()
  const found = useQuery(diagnosis(id))
  const warning = describeLoss(found.data) ?? (found.isError ? 'The diagnosis could not be loaded, so it is not known whether a database failover affected this run.' : undefined)
  const send = () => unwrap(gateway.POST('/v1/runs/{id}/resume', { params: { path: { id } }, body: {} }))
  const onSettled = () => cache.invalidateQueries()
  // The diagnosis on the page may be missing or outdated. If the current one reports a loss, the confirmation replaces this button.
  const direct = useMutation({ mutationFn: async () => { if (!describeLoss(await cache.fetchQuery({ ...diagnosis(id), staleTime: 0 }))) await send() }, onSettled })
  if (warning) return (
    <ActionDialog button="Resume …" look="main" title="Resume this run?" act="Resume run" send={send}>
      <p>{warning}</p>
      <p>Check in the external systems which calls took effect. A repeated call gets a new idempotency key, so the service cannot recognize the repetition.</p>
    </ActionDialog>
  )
  return (
    <>
      {direct.error && <p role="alert" className={css.fault}>{direct.error.message}</p>}
      <Button look="main" onPress={() => direct.mutate()}>Resume</Button>
    </>
  )
}
