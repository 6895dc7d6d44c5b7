import type { Schemas } from '../api/gateway'
import { allows } from '../api/grants'

type Grants = Parameters<typeof allows>[0]
type Subject = Pick<Schemas['EvaluationSubject'], 'kind' | 'name'>

const allowsIn = (grants: Grants, namespace: string, required: string) => allows(grants.filter((it) => it.namespace === '*' || it.namespace === namespace), required)

/** Mirrors the gateway's check of an evaluation's subject. */
export function mayEvaluate(grants: Grants, { kind, name }: Subject): boolean {
  if (!allowsIn(grants, '*', 'suite:evaluate')) return false
  if (kind === 'agent') return allowsIn(grants, '*', `agent:${name}:message`)
  return kind === 'crew' ? allowsIn(grants, 'crews', 'run:start') : allows(grants, 'mcp:write')
}

/** Mirrors the gateway's check for the content of a case, which an evaluation reads. */
export function mayReadCase(grants: Grants, source: Schemas['SuiteCase']['source']['kind']): boolean {
  const needed = source === 'file' ? [] : ['run:read', 'thread:read', ...(source === 'session' ? ['agent:read'] : [])]
  return needed.every((permission) => allowsIn(grants, '*', permission))
}
