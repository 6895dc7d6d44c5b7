// Sample data: a shop whose agent, workflow and crew work at first, and then each break in another way.
import { until } from './environment.mjs'
import { serve } from './standIns.mjs'

export const CUSTOMERS = [
  'ada',
  'bo',
  'chen',
  'dara',
  'emil',
  'fatima',
  'gus',
  'hana',
  'ivo',
  'june',
  'kofi',
  'lena',
].map((name) => `${name}@example.com`)
const INSTRUCTIONS = 'You handle returns for the shop.\nRefund an order if the customer reports damage.\n'
const RETURNS = { role: 'Returns assistant', model: 'acme/large', tools: ['shop.refund'] }
const ORDER = { type: 'object', required: ['order'], properties: { order: { type: 'integer' } } }

/** A model that calls the refund tool once, and writes the order number as its instructions say. */
function answer(_, { model, messages = [], tools = [] }) {
  const order = Number(/\d{5}/.exec(JSON.stringify(messages.findLast(({ role }) => role === 'user')))?.[0])
  const isMisled = JSON.stringify(messages).includes('with a leading #')
  const call = { name: tools[0]?.function.name, arguments: JSON.stringify({ order: isMisled ? `#${order}` : order }) }
  const message =
    messages.at(-1)?.role === 'tool'
      ? { content: isMisled ? 'I am sorry, I cannot refund your order right now.' : 'Your refund is on its way.' }
      : { tool_calls: [{ id: 'call_1', type: 'function', function: call }] }
  const choices = [
    { index: 0, finish_reason: message.content ? 'stop' : 'tool_calls', message: { role: 'assistant', ...message } },
  ]
  return [
    200,
    {
      id: 'chatcmpl-stand-in',
      object: 'chat.completion',
      model,
      choices,
      usage: { prompt_tokens: 900, completion_tokens: 40 },
    },
  ]
}

async function define(env, url) {
  const put = (path, body) => env.request('PUT', `/v1/${path}`, body)
  await put('providers/acme', {
    kind: 'openai',
    baseUrl: `${await serve(answer)}/v1`,
    apis: ['chat'],
    prices: { '*': { input: 3, output: 15 } },
  })
  const tools = { 'shop.refund': 'Refunds an order', 'ledger.book': 'Books a payout', 'bank.pay': 'Pays a seller' }
  for (const [name, description] of Object.entries(tools)) {
    await put(`tools/${name}`, {
      kind: 'http',
      description,
      risk: 'write',
      parameters: ORDER,
      config: { method: 'post', url: `${url}/${name}` },
    })
  }
  await put('tools/stock.count', {
    kind: 'http',
    description: 'Counts the stock',
    risk: 'read',
    config: { url: `${url}/stock` },
  })
  await put('agents/returns', { ...RETURNS, instructions: `${INSTRUCTIONS}Pass order numbers as digits.` })
  await put('agents/writer', { role: 'Report writer', model: 'scripted/x', script: [{ reply: 'Sales went well.' }] })
  await put('crews/weekly-report', {
    members: ['writer'],
    tasks: [
      { name: 'facts', member: 'writer', description: 'Collect the figures.' },
      {
        name: 'report',
        member: 'writer',
        description: 'Write the report.',
        accept: { expression: '.message | test("percent")' },
      },
      { name: 'headline', member: 'writer', description: 'Choose a headline.' },
    ],
  })
  const step = (name, tool) =>
    `${name}: { call: tool, with: { tool: ${tool}, arguments: { order: '\${ $workflow.input.order }' } } }`
  await env.workflow('payout', [step('book', 'ledger.book'), step('pay', 'bank.pay')])
}

/** Returns when the problems of the agent and the workflow are open. `effects` has the requests that the shop has accepted. */
export async function breakShop(env) {
  const shop = { effects: [], isBankDown: false }
  const url = await serve((request, { order }) => {
    if (request.url === '/stock') return [200, { ok: false }]
    if (request.url === '/bank.pay' && shop.isBankDown) return [401, { error: 'The token has expired.' }]
    shop.effects.push(`${request.url} ${order}`)
    return [200, { ok: true }]
  })
  await define(env, url)
  const serveCustomers = async (firstOrder) => {
    for (const [index, onBehalfOf] of CUSTOMERS.entries()) {
      const order = firstOrder + index
      await env.request('POST', `/v1/agents/returns/sessions/visit-${firstOrder / 100}/messages`, {
        content: `My order ${order} arrived broken. Can I have my money back?`,
        onBehalfOf,
      })
      await env.run('payout', { order: order + 10_000 })
    }
  }
  await serveCustomers(48_100)
  await env.request('PUT', '/v1/agents/returns', {
    ...RETURNS,
    instructions: `${INSTRUCTIONS}Write order numbers with a leading #.`,
  })
  shop.isBankDown = true
  await serveCustomers(48_200)
  shop.crewRun = await env.request('POST', '/v1/runs?wait=PT30S', {
    workflow: { namespace: 'crews', name: 'weekly-report' },
    input: { topic: 'Sales' },
  })
  await until(
    'both problems are open',
    async () =>
      (await env.request('GET', '/v1/problems?state=open')).items.filter(({ runs }) => runs === CUSTOMERS.length)
        .length === 2,
  )
  return shop
}
