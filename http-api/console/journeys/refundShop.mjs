// A stand-in for a shop and for its model provider, with an agent that refunds orders through jobs.
import { once } from 'node:events'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'

const ARGUMENTS = { order: { type: 'string' }, amount: { type: 'number' }, reason: { type: 'string' }, to: { type: 'string' }, body: { type: 'string' } }

/**
 * Chooses the next reply from the conversation, as a model would. It looks up the order, refunds it and tells the customer.
 * The model `small`, and any model whose instructions say "Round up", rounds the amount up and chooses other words.
 */
function nextReply({ model, messages, tools }) {
  if (!tools) return { role: 'assistant', content: judge(messages) }
  const order = /order (\d+)/.exec(JSON.stringify(messages.findLast(({ role }) => role === 'user').content))[1]
  const roundsUp = model === 'small' || JSON.stringify(messages[0].content).includes('Round up')
  const amount = roundsUp ? Math.ceil(priceOf(order)) : priceOf(order)
  const steps = [
    ['order', { order }],
    ['refund', { order, amount, reason: roundsUp ? 'The kettle was damaged when it arrived.' : 'The kettle arrived damaged.' }],
    ['mail', { to: 'customer@shop.example', body: roundsUp ? 'We are sorry about the kettle. Your refund is on its way.' : 'Your refund is on its way. We apologise for the kettle.' }],
  ]
  const [tool, given] = steps[messages.filter(({ role }) => role === 'tool').length] ?? []
  if (!tool) return { role: 'assistant', content: `I have refunded $${amount.toFixed(2)} for order ${order} and told the customer.` }
  const { name } = tools.find((it) => it.function.name.endsWith(tool)).function
  return { role: 'assistant', content: null, tool_calls: [{ id: `call-${order}-${tool}`, type: 'function', function: { name, arguments: JSON.stringify(given) } }] }
}

/** Accepts every pair of texts, and work that has a mail to the customer, with the words for the verdicts that the request names. */
function judge([instructions, work]) {
  if (instructions.content.includes('UNSURE-')) return `Both texts say the same in other words.\n${/ACCEPT-\w+/.exec(instructions.content)[0]}`
  const hasMail = work.content.includes('.mail')
  const [verdict] = new RegExp(`${hasMail ? 'ACCEPT' : 'REJECT'}-\\w+`).exec(instructions.content)
  return `The agent ${hasMail ? 'mails' : 'does not mail'} the customer.\n${verdict}`
}

/** Only an odd order has cents to round. */
const priceOf = (order) => (order % 2 === 1 ? 42.5 : 30)

/**
 * Registers the provider `name` and the tools `name.order`, `name.refund` and `name.mail`. `requests` lists the calls that reach the shop.
 * `holdModel` delays the model's replies, and returns a function that releases them.
 */
export async function startRefundShop(env, name) {
  const requests = []
  let released
  const holdModel = () => {
    let release
    released = new Promise((resolve) => { release = resolve })
    return release
  }
  const server = createServer(async (request, response) => {
    const body = JSON.parse(await text(request) || '{}')
    const send = (json) => response.writeHead(200, { 'Content-Type': 'application/json' }).end(JSON.stringify(json))
    if (request.url.startsWith('/v1/models')) return send({ object: 'list', data: [{ id: 'large' }, { id: 'small' }] })
    if (request.url.startsWith('/v1/')) {
      await released
      const message = nextReply(body)
      const choices = [{ index: 0, finish_reason: message.tool_calls ? 'tool_calls' : 'stop', message }]
      return send({ id: 'completion', object: 'chat.completion', model: body.model, choices, usage: { prompt_tokens: 900 + 150 * body.messages.length, completion_tokens: 60 } })
    }
    requests.push(request.url)
    return send(request.url === '/order' ? { item: 'Kettle', paid: priceOf(body.order) } : { ok: true })
  }).listen(0, '127.0.0.1').unref()
  await once(server, 'listening')
  const url = `http://127.0.0.1:${server.address().port}`
  const prices = { large: { input: 3, output: 15 }, small: { input: 0.25, output: 2 } }
  await env.request('PUT', `/v1/providers/${name}`, { kind: 'openai', baseUrl: `${url}/v1`, apis: ['chat'], prices })
  const parameters = { type: 'object', properties: ARGUMENTS }
  const risks = { order: 'read', refund: 'write', mail: 'write' }
  for (const [tool, risk] of Object.entries(risks)) {
    const taint = { results: 'trusted' }
    await env.request('PUT', `/v1/tools/${name}.${tool}`, { kind: 'http', description: `The shop's ${tool} service`, risk, parameters, taint, config: { method: 'post', url: `${url}/${tool}` } })
  }
  const tools = Object.keys(risks).map((tool) => ({ type: 'function', function: { name: `${name}_${tool}`, parameters } }))

  const callTool = (job, tool, given) =>
    env.request('POST', `/jobs/${job}/mcp`, { jsonrpc: '2.0', id: 1, method: 'tools/call', params: { name: `${name}.${tool}`, arguments: given } })

  /** Runs the agent in a job, ends the job, and returns its run. */
  async function runAgent(job, order, opening = {}, instructions = 'You handle refunds for a shop.') {
    const run = await env.request('PUT', `/jobs/${job}`, opening)
    const messages = [{ role: 'system', content: instructions }, { role: 'user', content: `The kettle of order ${order} arrived broken. Please refund it.` }]
    for (;;) {
      const { choices: [{ message }] } = await env.request('POST', `/jobs/${job}/v1/chat/completions`, { model: `${name}/large`, messages, tools })
      const [call] = message.tool_calls ?? []
      if (!call) break
      const { result } = await callTool(job, call.function.name.slice(name.length + 1), JSON.parse(call.function.arguments))
      messages.push(message, { role: 'tool', tool_call_id: call.id, content: result.content[0].text })
    }
    await env.request('DELETE', `/jobs/${job}`)
    return run
  }
  return { requests, runAgent, holdModel, tools: Object.keys(risks).map((tool) => `${name}.${tool}`) }
}
