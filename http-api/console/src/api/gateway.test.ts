import { afterEach, expect, test, vi } from 'vitest'

afterEach(() => vi.unstubAllGlobals())

test('a tool that is read and stored again keeps every digit of its schema', async () => {
  const stored = '{"parameters":{"enum":[9007199254740993123,2]}}'
  const sent: string[] = []
  const tags: (string | null)[] = []
  vi.stubGlobal('location', { origin: 'http://127.0.0.1' })
  vi.stubGlobal('fetch', async (request: Request) => {
    sent.push(await request.text())
    tags.push(request.headers.get('If-Match'))
    return new Response(stored, { headers: { ETag: '"1"' } })
  })
  vi.resetModules()
  const { load } = await import('./gateway')
  const { asSeen, saveResource } = await import('./save')
  const params = { path: { name: 'pay' } }

  const tool = asSeen(await load('/v1/tools/{name}', params))
  await saveResource('/v1/tools/{name}', { params, body: tool as never }, tool)

  expect(sent).toEqual(['', stored])
  expect(tags).toEqual([null, '"1"'])
})

/** This is never called. The type check fails if one of these blind changes compiles. */
export async function blindChanges(
  { gateway, load }: typeof import('./gateway'),
  { deleteResource }: typeof import('./save'),
) {
  const params = { path: { name: 'pay' } }
  // @ts-expect-error A stored resource is saved only with `saveResource`.
  await gateway.PUT('/v1/secrets/{name}', { params, body: { value: 'text' } })
  // @ts-expect-error A stored resource is deleted only with `deleteResource`.
  await gateway.DELETE('/v1/tools/{name}', { params })
  // @ts-expect-error A query's data follows every refetch, so it is not what the user has seen.
  await deleteResource('/v1/tools/{name}', { params }, await load('/v1/tools/{name}', params))
}
