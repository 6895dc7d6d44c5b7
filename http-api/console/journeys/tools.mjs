// Journeys that add tools from an OpenAPI document and from an MCP server.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'

const SHOP = `
openapi: 3.1.0
info: { title: Shop, version: '1' }
security: [{ key: [] }]
components: { securitySchemes: { key: { type: apiKey, in: header, name: X-Key } } }
paths:
  /orders/{id}/refund:
    post:
      operationId: refund
      summary: Refunds an order.
      requestBody: { content: { application/json: { schema: { type: object, properties: { amount: { type: number } } } } } }
  /orders: { delete: { operationId: clear } }
`

/** Starts a server on loopback that records its requests. */
export async function serve(answer) {
  const requests = []
  const server = createServer(async (request, response) => {
    const body = JSON.parse(await text(request) || 'null')
    requests.push({ url: request.url, headers: request.headers, body })
    const [status, json] = answer(body)
    response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(json))
  }).listen(0, '127.0.0.1').unref()
  await once(server, 'listening')
  return { url: `http://127.0.0.1:${server.address().port}`, requests }
}

/** Answers as an MCP server with one tool. */
export function answerMcp(message) {
  if (!message) return [405]
  if (message.id === undefined) return [202]
  const result = {
    initialize: { protocolVersion: message.params?.protocolVersion, capabilities: { tools: {} }, serverInfo: { name: 'crm', version: '1' } },
    'tools/list': { tools: [{ name: 'lookup', description: 'Finds a customer.', inputSchema: { type: 'object' } }] },
  }[message.method]
  return [200, { jsonrpc: '2.0', id: message.id, result: result ?? {} }]
}

async function requireApproval(page, user) {
  await user.press(page, 'button', 'Require approval …')
  await page.getByRole('combobox', { name: 'Approvers' }).fill('role:compliance')
  await page.getByRole('option', { name: 'role:compliance-officer' }).click()
  await user.press(page, 'button', 'Save')
  await page.getByText(/^Decided by .*ompliance/).waitFor()
}

export const toolJourneys = {
  async 'a service is imported, and a call of its tool waits for the approval that was required'({ env, user, open, name }) {
    const shop = await serve(() => [200, { state: 'refunded' }])
    const page = await open('/tools/-import')
    await page.getByLabel('Upload a file').setInputFiles({ name: 'shop.yaml', mimeType: 'application/yaml', buffer: Buffer.from(SHOP) })
    await page.getByRole('checkbox', { name: /^refund/ }).check()
    await user.write(page, /^Name/, name)
    await user.write(page, 'Base URL', shop.url)
    await user.fill(page, 'New secret …', [['Secret name', name], [/^Value/, 'key-of-the-shop']], 'Save secret')
    assert.equal(await page.getByLabel('Trust refund').isChecked(), false)
    await page.getByLabel('Trust refund').check()
    await user.press(page, 'button', 'Import 1 tool')
    // The link stands in another table until the services have loaded.
    await page.getByRole('table', { name: `Tools of ${name}` }).waitFor()
    await user.press(page, 'link', `${name}.refund`)
    await requireApproval(page, user)
    await page.getByText(/^Trusted, because/).waitFor()
    await user.write(page, /^Id/, '4711')
    await user.write(page, /^Amount/, '40')
    await user.press(page, 'button', 'Call tool')
    const approval = await open(await page.getByRole('link', { name: 'Open the approval' }).getAttribute('href'), env.carol)
    assert.deepEqual(shop.requests, [])
    await user.press(approval, 'button', 'Approve')
    await page.getByText('refunded').waitFor()
    assert.deepEqual(shop.requests.map(({ url, headers, body }) => [url, headers['x-key'], body]), [['/orders/4711/refund', 'key-of-the-shop', { amount: 40 }]])
  },

  async 'an MCP server is added with a credential, and its tool gets approvers'({ env, user, open, name }) {
    const crm = await serve(answerMcp)
    const page = await open('/tools/-mcp')
    await user.write(page, /^Name/, name)
    await user.write(page, /^URL/, `${crm.url}/mcp`)
    await user.choose(page, 'Authentication', 'Bearer token')
    await user.fill(page, 'New secret …', [['Secret name', name], [/^Value/, 'token-of-the-crm']], 'Save secret')
    await user.press(page, 'button', 'Add server')
    await page.getByText(/^Can outsiders write/).waitFor()
    await user.press(page, 'button', 'Declare trust …')
    await page.getByLabel('Trust lookup').check()
    await user.press(page, 'button', 'Save')
    // The link moves up when the question above it disappears.
    await page.getByRole('status').filter({ hasText: 'Can outsiders write' }).waitFor({ state: 'hidden' })
    await user.press(page, 'link', `${name}.lookup`)
    await page.getByText(/^Trusted, because/).waitFor()
    await user.press(page, 'button', 'Edit …')
    await user.choose(page, 'Can outsiders write to its results?', 'Yes, or I am not sure')
    await user.press(page, 'button', 'Save')
    await page.getByText('Untrusted', { exact: true }).waitFor()
    await requireApproval(page, user)
    assert.equal(crm.requests[0].headers.authorization, 'Bearer token-of-the-crm')
    await env.request('DELETE', `/v1/mcp-servers/${name}`)
  },
}
