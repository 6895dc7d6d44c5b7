// Signs in with the TypeScript SDK, renews its tokens twice and calls a tool. Usage: client.mjs URL TOOL [CLIENT_ID]
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { auth, UnauthorizedError } from '@modelcontextprotocol/sdk/client/auth.js'
import { Client } from '@modelcontextprotocol/sdk/client/index.js'
import { StreamableHTTPClientTransport } from '@modelcontextprotocol/sdk/client/streamableHttp.js'

const [serverUrl, name, id] = process.argv.slice(2)
const listener = createServer((_, response) => response.end()).listen(0, '127.0.0.1')
await once(listener, 'listening')
const callback = once(listener, 'request')
const redirectUrl = `http://127.0.0.1:${listener.address().port}/callback`
const saved = { client: id && { client_id: id } }
const authProvider = {
  redirectUrl,
  clientMetadata: { client_name: 'TypeScript SDK', redirect_uris: [redirectUrl] },
  clientInformation: () => saved.client,
  saveClientInformation: (it) => { saved.client = it },
  tokens: () => saved.tokens,
  saveTokens: (it) => { saved.tokens = it },
  codeVerifier: () => saved.verifier,
  saveCodeVerifier: (it) => { saved.verifier = it },
  redirectToAuthorization: (url) => execFileSync(process.env.BROWSER, [url.href]),
}
const transport = () => new StreamableHTTPClientTransport(new URL(serverUrl), { authProvider })
const client = new Client({ name: 'test', version: '1' })

const first = transport()
await assert.rejects(client.connect(first), UnauthorizedError)
const [request] = await callback
await first.finishAuth(new URL(request.url, redirectUrl).searchParams.get('code'))
assert.equal(await auth(authProvider, { serverUrl }), 'AUTHORIZED')
assert.equal(await auth(authProvider, { serverUrl }), 'AUTHORIZED')
await client.connect(transport())
console.log((await client.callTool({ name, arguments: {} })).content[0].text)
process.exit()
