// Local stand-ins for the services that the set-up connects. No hosted service is called.
import { once } from 'node:events'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'

const frame = (event) => `${event.type ? `event: ${event.type}\n` : ''}data: ${JSON.stringify(event)}\n\n`

/** Serves JSON on loopback. The handler returns a status and a body. An array is sent as server-sent events. */
export async function serve(handle) {
  const server = createServer(async (request, response) => {
    const [status, body] = handle(request, JSON.parse(await text(request) || '{}'))
    if (!Array.isArray(body)) return response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body))
    response.writeHead(status, { 'Content-Type': 'text/event-stream' }).end(`${body.map(frame).join('')}data: [DONE]\n\n`)
  }).listen(0, '127.0.0.1').unref()
  await once(server, 'listening')
  return `http://127.0.0.1:${server.address().port}`
}

const ORDER_REPLY = { content: 'The stand-in says: order 4711 **ships today**.', input: 2_000, output: 500 }

/** A stand-in for OpenAI's API. `reply` chooses the text and the token counts for the messages. Returns its address. */
export async function startOpenAiStandIn(apiKey, models, reply = () => ORDER_REPLY) {
  const url = await serve((request, { model, messages, stream }) => {
    if (request.headers.authorization !== `Bearer ${apiKey}`) return [401, { error: { message: 'Incorrect API key provided.' } }]
    if (request.url.startsWith('/v1/models')) return [200, { object: 'list', data: models.map((id) => ({ id, object: 'model' })) }]
    const { content, input, output, cached } = reply(messages)
    const usage = { prompt_tokens: input, completion_tokens: output, total_tokens: input + output, ...(cached && { prompt_tokens_details: { cached_tokens: cached } }) }
    const head = { id: 'chatcmpl-stand-in', object: stream ? 'chat.completion.chunk' : 'chat.completion', created: 0, model }
    if (!stream) return [200, { ...head, choices: [{ index: 0, finish_reason: 'stop', message: { role: 'assistant', content } }], usage }]
    const words = content.split(/(?<= )/).map((word) => ({ ...head, choices: [{ index: 0, delta: { content: word } }] }))
    return [200, [...words, { ...head, choices: [{ index: 0, delta: {}, finish_reason: 'stop' }] }, { ...head, choices: [], usage }]]
  })
  return `${url}/v1`
}

/** A stand-in for Anthropic's API that calls one tool and then repeats its result. Returns its address. */
export function startToolCallingStandIn(name) {
  return serve((_, { model, messages = [] }) => {
    const result = messages.flatMap((it) => it.content).find((it) => it.type === 'tool_result')
    return [200, [
      { type: 'message_start', message: { id: `msg_${messages.length}`, type: 'message', role: 'assistant', model, content: [], usage: { input_tokens: 1, output_tokens: 1 } } },
      { type: 'content_block_start', index: 0, content_block: result ? { type: 'text', text: '' } : { type: 'tool_use', id: 'toolu_1', name, input: {} } },
      { type: 'content_block_delta', index: 0, delta: result ? { type: 'text_delta', text: JSON.stringify(result.content) } : { type: 'input_json_delta', partial_json: '{}' } },
      { type: 'content_block_stop', index: 0 },
      { type: 'message_delta', delta: { stop_reason: result ? 'end_turn' : 'tool_use' }, usage: { output_tokens: 1 } },
      { type: 'message_stop' },
    ]]
  })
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
