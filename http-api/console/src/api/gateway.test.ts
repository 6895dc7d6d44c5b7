import { afterEach, expect, test, vi } from 'vitest'

afterEach(() => vi.unstubAllGlobals())

test('a tool that is read and stored again keeps every digit of its schema', async () => {
  const stored = '{"parameters":{"enum":[9007199254740993123,2]}}'
  const sent: string[] = []
  vi.stubGlobal('location', { origin: 'http://127.0.0.1' })
  vi.stubGlobal('fetch', async (request: Request) => {
    sent.push(await request.text())
    return new Response(stored)
  })
  vi.resetModules()
  const { gateway, load } = await import('./gateway')
  const params = { path: { name: 'pay' } }

  await gateway.PUT('/v1/tools/{name}', { params, body: (await load('/v1/tools/{name}', params)) as never })

  expect(sent).toEqual(['', stored])
})
