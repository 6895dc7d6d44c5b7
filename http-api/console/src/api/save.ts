// Every change of a stored resource goes through this file, and names the version that the user has seen.
import type { Client, MethodResponse } from 'openapi-fetch'
import { useState } from 'react'
import { ApiError, gateway, load, unwrap, type TaggedPath } from './gateway'
import type { paths } from './schema'

declare const SEEN: unique symbol

/** A resource in the version on which the user's change is based. */
export type Seen<T = object> = T extends object ? T & { [SEEN]: true } : T

/** Stands for a resource that does not exist yet. A save then never replaces one. */
export const NEW = undefined

/** Keeps the resource as it was when the form opened, whatever is fetched later. Fill the form from the result. */
export const useSeen = <T>(resource: T) => useState(resource)[0] as Seen<T>

/** Marks the resource for a change that holds no earlier input, such as a single click. A form needs `useSeen`. */
export const asSeen = <T>(resource: T) => resource as Seen<T>

type Fields = Record<string, unknown>
type Operation<P extends keyof paths, M extends 'put' | 'patch' | 'delete'> = NonNullable<paths[P][M]>
type ParamsOf<O> = O extends { parameters: infer A } ? Omit<A, 'header'> : never
type BodyOf<O> = O extends { requestBody?: { content: { 'application/json': infer B } } } ? B : never
type Request<O> = { params?: ParamsOf<O>; body: BodyOf<O> }

/** Stores a resource. If somebody else has changed it, the user sees that change and decides. */
export const saveResource = <P extends TaggedPath<'put'>>(
  path: P,
  request: Request<Operation<P, 'put'>>,
  seen: Seen | typeof NEW,
) => change('PUT', path, request, seen) as Promise<MethodResponse<Client<paths>, 'put', P>>

export const patchResource = <P extends TaggedPath<'patch'>>(
  path: P,
  request: Request<Operation<P, 'patch'>>,
  seen: Seen,
) => change('PATCH', path, request, seen)

export const deleteResource = <P extends TaggedPath<'delete'>>(
  path: P,
  request: { params: ParamsOf<Operation<P, 'delete'>> },
  seen: Seen,
) => change('DELETE', path, request, seen)

/** Returns the header that makes a request depend on the version that the user has seen. */
export function precondition(seen: Seen | typeof NEW): Record<string, string> {
  if (!seen) return { 'If-None-Match': '*' }
  const { etag } = seen as { etag?: string }
  if (!etag) throw new Error('The console does not know which version you have changed. Reload the page.')
  return { 'If-Match': etag }
}

export const isStale = (error: unknown): boolean => error instanceof ApiError && error.problem.status === 412

interface AnyRequest {
  params?: { path?: object }
  body?: unknown
}

async function change(
  method: 'PUT' | 'PATCH' | 'DELETE',
  path: string,
  { params, body }: AnyRequest,
  seen: Seen | undefined,
): Promise<unknown> {
  const own = body === undefined ? undefined : { ...(body as Fields), etag: undefined }
  try {
    const request = { params, body: own, headers: precondition(seen) }
    return await unwrap((gateway[method] as (path: string, init: object) => never)(path, request))
  } catch (error) {
    if (!isStale(error)) throw error
  }
  const { review } = await import('./review')
  const { current, merged } = await review(path, params, seen, own)
  return current || own ? change(method, path, { params, body: merged }, asSeen(current)) : undefined
}

/** Returns a definition with the changes that others have made to its resource, for a save that stores it elsewhere. */
export async function reconcile(
  path: TaggedPath<'put'>,
  params: { path: object },
  definition: object,
  seen: Seen,
): Promise<object> {
  const { etag } = (await load(path as never, params as never)) as { etag: string }
  if (etag === (seen as { etag?: string }).etag) return definition
  const { review } = await import('./review')
  return (await review(path, params, seen, definition as Fields)).merged as object
}
