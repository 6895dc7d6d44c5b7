import { gateway, load, nullIfAbsent, unwrap, type Schemas } from '../api/gateway'
import { asSeen, NEW, precondition } from '../api/save'

/** Publishes a draft, unless the latest version is another one than the first of `bases` that still exists. */
export async function deploy(text: string, namespace: string, name: string, bases: (string | null | undefined)[]) {
  let seen: object | null = null
  for (const version of bases)
    if (version)
      seen ??= await load('/v1/workflows/{namespace}/{name}/{version}', { path: { namespace, name, version } }).catch(
        nullIfAbsent,
      )
  const headers = { 'Content-Type': 'application/yaml', ...precondition(asSeen(seen ?? NEW)) }
  return unwrap<Schemas['DeployedWorkflow']>(
    gateway.POST('/v1/workflows', { body: text, bodySerializer: String, headers }) as never,
  )
}
