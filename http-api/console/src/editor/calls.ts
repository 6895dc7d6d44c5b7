import { queryOptions } from '@tanstack/react-query'
import { gateway, unwrap, read, ApiError, type Schemas } from '../api/gateway'

export interface ValidationError { pointer: string; message: string }

/** Fetches the versions of a workflow, newest first. The list is empty for an unpublished workflow. */
export const versions = (namespace: string, name: string) => queryOptions({
  queryKey: ['versions', namespace, name],
  queryFn: async (): Promise<Schemas['WorkflowVersion'][]> => {
    try {
      const { items } = await unwrap(gateway.GET('/v1/workflows/{namespace}/{name}', { params: { path: { namespace, name }, query: { limit: 200 } } }))
      return items.toSorted((a, b) => (b.createdAt ?? '').localeCompare(a.createdAt ?? ''))
    } catch (refusal) {
      if (refusal instanceof ApiError && refusal.problem.status === 404) return []
      throw refusal
    }
  },
})

/** Fetches the original YAML of a version, which is immutable. A null version yields an empty text. */
export const source = (namespace: string, name: string, version: string | null) => queryOptions({
  queryKey: ['source', namespace, name, version],
  staleTime: Infinity,
  queryFn: async () => (version === null ? '' : String(await unwrap(gateway.GET('/v1/workflows/{namespace}/{name}/{version}', { params: { path: { namespace, name, version }, query: { format: 'yaml' } }, parseAs: 'text' })))),
})

export interface Validation { faults: ValidationError[]; warnings?: ValidationError[] }

/** Returns the gateway's errors and warnings for a definition. */
export const validate = (text: string, signal: AbortSignal) =>
  unwrap<Validation>(gateway.POST('/v1/workflows/check' as never, { body: text, bodySerializer: String, headers: { 'Content-Type': 'application/yaml' }, signal } as never) as never)

export interface Evaluation { value?: unknown; error?: string | { message?: string; detail?: string } }

/** Evaluates an expression on the gateway, exactly as a run would. */
export const evaluate = (expression: string, input: unknown, variables: Record<string, unknown>, signal: AbortSignal) =>
  unwrap<Evaluation>(gateway.POST('/v1/expressions' as never, { body: { expression, input, variables }, signal } as never) as never)

export const runsOf = (namespace: string, workflow: string) => read('/v1/runs', { query: { namespace, workflow, limit: 50 } })
export const tools = { ...read('/v1/tools', { query: { limit: 500 } }), staleTime: 60_000 }
export const agents = { ...read('/v1/agents', { query: { limit: 500 } }), staleTime: 60_000 }
export const crews = { ...read('/v1/crews', { query: { limit: 500 } }), staleTime: 60_000 }
