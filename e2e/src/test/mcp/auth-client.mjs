// The client of the conformance suite's auth scenarios. It only does what an administrator and a
// browser would: it adds the server, follows the consent link when asked to, and calls a tool.
import { setTimeout } from 'node:timers/promises'

const { SIGNALBOX_URL, SIGNALBOX_KEY, MCP_CONFORMANCE_SCENARIO: scenario } = process.env
const context = JSON.parse(process.env.MCP_CONFORMANCE_CONTEXT ?? '{}')
const url = process.argv.at(-1)
const name = `s${process.pid}`

async function api(method, path, body) {
  const response = await fetch(new URL(path, SIGNALBOX_URL), {
    method,
    redirect: 'manual',
    headers: { authorization: `Bearer ${SIGNALBOX_KEY}`, 'content-type': 'application/json' },
    body: JSON.stringify(body),
  })
  const text = await response.text()
  if (response.status >= 400) throw new Error(`${method} ${path}: ${text}`)
  return response.status === 303 ? response.headers.get('location') : JSON.parse(text || '{}')
}

async function secret(suffix, value) {
  await api('PUT', `/v1/secrets/${name}-${suffix}`, { value: JSON.stringify(value) })
  return { use: `${name}-${suffix}` }
}

/** A shared account has no discovery, so its administrator looks up the issuer. */
async function sharedAccount(options) {
  const resource = await fetch(new URL('/.well-known/oauth-protected-resource/mcp', url))
  const authority = (await resource.json()).authorization_servers[0]
  const defaults = { authority, endpoints: { token: '/token' }, grant: 'client_credentials' }
  return { oauth2: await secret('shared', { ...defaults, ...options }) }
}

async function authentication() {
  const client = { id: context.client_id, secret: context.client_secret }
  switch (scenario) {
    case 'auth/basic-cimd':
      return { user: { method: 'oauth', metadataDocument: 'https://conformance-test.local/client-metadata.json' } }
    case 'auth/pre-registration':
      return { user: { method: 'oauth', client: await secret('client', client) } }
    case 'auth/enterprise-managed-authorization': {
      const provider = { issuer: context.idp_issuer, client: await secret('idp', { id: context.idp_client_id }) }
      return { user: { method: 'id-jag', client: await secret('client', client), provider } }
    }
    case 'auth/client-credentials-basic':
      return sharedAccount({ client: { ...client, authentication: 'client_secret_basic' } })
    case 'auth/client-credentials-jwt':
      return sharedAccount({ client: { ...client, authentication: 'private_key_jwt', key: context.private_key_pem } })
    case 'auth/wif-jwt-bearer':
      return sharedAccount({
        grant: 'urn:ietf:params:oauth:grant-type:jwt-bearer',
        subject: { token: context.valid_jwt },
        client: { ...client, authentication: 'none' },
      })
    default:
      return { user: { method: 'oauth' } }
  }
}

async function connectIfAsked() {
  const connection = (await api('GET', '/v1/me/connections')).items.find((it) => it.server === name)
  if (!connection || (connection.state === 'connected' && !connection.missingScopes.length)) return
  if (context.idp_id_token) return api('PUT', `/v1/me/connections/${name}`, { token: context.idp_id_token })
  const consent = await fetch(await api('GET', `/connect/${name}`), { redirect: 'manual' })
  await api('GET', consent.headers.get('location'))
}

async function until(isDone) {
  while (!(await isDone())) {
    await connectIfAsked()
    await setTimeout(200)
  }
}

await api('PUT', `/v1/mcp-servers/${name}`, { transport: 'http', url, authentication: await authentication() })
try {
  await until(async () => {
    const server = await api('GET', `/v1/mcp-servers/${name}`)
    if (/HTTP (403|410)/.test(server.trouble)) throw new Error(server.trouble)
    return server.health === 'up'
  })
  await api('POST', '/v1/workflows', {
    document: { dsl: '1.0.3', namespace: 'conformance', name, version: '1.0.0' },
    do: [{ test: { call: 'tool', with: { tool: `${name}.test-tool`, arguments: {} } } }],
  })
  const { id } = await api('POST', '/v1/runs', { workflow: { namespace: 'conformance', name } })
  await until(async () => {
    const run = await api('GET', `/v1/runs/${id}`)
    if (run.status === 'faulted') throw new Error(JSON.stringify(run))
    return run.status === 'completed'
  })
} finally {
  await api('DELETE', `/v1/mcp-servers/${name}`)
}
