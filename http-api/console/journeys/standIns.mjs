// Local stand-ins for the services that the set-up connects. No hosted service is called.
import { once } from 'node:events'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'

/** Serves JSON on loopback. The handler returns a status and a body. */
async function serve(handle) {
  const server = createServer(async (request, response) => {
    const [status, body] = handle(request, JSON.parse(await text(request) || '{}'))
    response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body))
  }).listen(0, '127.0.0.1').unref()
  await once(server, 'listening')
  return `http://127.0.0.1:${server.address().port}`
}

/** A stand-in for OpenAI's API. Every reply has 2,000 input tokens and 500 output tokens. Returns its address. */
export async function startOpenAiStandIn(apiKey, models) {
  const url = await serve((request, { model }) => {
    if (request.headers.authorization !== `Bearer ${apiKey}`) return [401, { error: { message: 'Incorrect API key provided.' } }]
    if (request.url.startsWith('/v1/models')) return [200, { object: 'list', data: models.map((id) => ({ id, object: 'model' })) }]
    return [200, {
      id: 'chatcmpl-stand-in', object: 'chat.completion', created: 0, model,
      choices: [{ index: 0, finish_reason: 'stop', message: { role: 'assistant', content: 'The stand-in says: order 4711 **ships today**.' } }],
      usage: { prompt_tokens: 2_000, completion_tokens: 500, total_tokens: 2_500 },
    }]
  })
  return `${url}/v1`
}

/** A stand-in for a shop that serves its OpenAPI document and records refunds. */
export async function startShopStandIn() {
  const refunds = []
  const order = { name: 'id', in: 'path', required: true, schema: { type: 'string' } }
  const responses = { 200: { description: 'Done.' } }
  const paths = {
    '/orders/{id}': { get: { operationId: 'getOrder', summary: 'Looks up an order', parameters: [order], responses } },
    '/orders/{id}/refund': { post: { operationId: 'refund', summary: 'Refunds an order', parameters: [order], responses } },
  }
  const url = await serve((request) => {
    if (request.url === '/openapi.json') return [200, { openapi: '3.0.3', info: { title: 'Shop', version: '1' }, servers: [{ url }], paths }]
    if (request.method === 'POST') refunds.push(request.url)
    return [200, { ok: true }]
  })
  return { documentUrl: `${url}/openapi.json`, refunds }
}
