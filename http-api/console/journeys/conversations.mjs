// Journeys for the call log and the conversation view.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { until } from './environment.mjs'

const ANSWER = [
  'Order **4711** can be refunded. See [the policy](https://shop.example/policy) or [this script](javascript:window.injected=true).',
  '| Item | Amount |\n|---|--:|\n| Kettle | $42.50 |',
  '```python\nshop.refund(order="4711", amount=42.50)\n```',
  '<img src="x" onerror="window.injected = true">',
  '![Chart](https://shop.example/chart.png)',
].join('\n\n')

/** Runs `work` with a provider that gives the same answer to every request. `work` receives a function that sends messages to a thread. */
export async function withProvider(env, name, answer, work) {
  const completion = JSON.stringify({
    id: 'completion', object: 'chat.completion', model: 'small', usage: { prompt_tokens: 1_200, completion_tokens: 80 },
    choices: [{ index: 0, finish_reason: 'stop', message: { role: 'assistant', content: answer } }],
  })
  const server = createServer((request, response) => {
    request.resume().on('end', () => response.writeHead(200, { 'Content-Type': 'application/json' }).end(completion))
  }).listen(0, '127.0.0.1').unref()
  await once(server, 'listening')
  try {
    const baseUrl = `http://127.0.0.1:${server.address().port}/v1`
    await env.request('PUT', `/v1/providers/${name}`, { kind: 'openai', baseUrl, apis: ['chat'], prices: { small: { input: 2, output: 10 } } })
    await work((messages, prefix = '') => env.request('POST', `${prefix}/v1/chat/completions`, { model: `${name}/small`, messages }))
    return (await env.request('GET', `/v1/model-calls?model=${name}/small`)).items[0]
  } finally {
    server.close()
  }
}

/** Creates sample data and returns the paths of the pages that show it. */
export async function conversationPages(env) {
  const messages = [{ role: 'system', content: 'You answer for a shop.' }, { role: 'user', content: 'Can I return my kettle?' }]
  const { id, run, thread } = await withProvider(env, 'shop', ANSWER, (send) => send(messages, '/jobs/ticket-4711'))
  await env.request('DELETE', '/jobs/ticket-4711')
  return { calls: '/calls', thread: `/threads/${thread}?call=${id}`, job: `/runs/${run}` }
}

export const conversationJourneys = {
  async 'a conversation shows sanitised Markdown and the true outcome of each tool call'({ env, user, open, name }) {
    const page = await open(`/calls?model=${name}/small`)
    await page.getByText('No call that you may see matches these filters.').waitFor()
    const { id, run } = await withProvider(env, name, ANSWER, (send) => send([{ role: 'user', content: 'Can I return my kettle? It is 2*3*4 inches.' }], `/jobs/${name}`))
    await page.getByRole('row', { name: /Can I return my kettle\?.*1,200 80 \$0\.0032/ }).getByRole('link').click()
    const turn = page.locator('li[aria-current]')
    await turn.getByRole('cell', { name: 'Kettle' }).waitFor()
    await page.locator('li[data-role=user]').getByText('2*3*4').waitFor()
    assert.ok(page.url().includes(id))
    assert.deepEqual(await turn.getByRole('link').allInnerTexts(), ['the policy', 'https://shop.example/chart.png', 'Details'])
    assert.equal(await turn.locator('img').count(), 0)
    await turn.getByText('<img src="x"').waitFor()
    assert.equal(await page.evaluate(() => window.injected), undefined)
    await user.press(page, 'link', 'List calls')
    await page.getByRole('button', { name: 'Clear filters' }).waitFor()
    await page.goto(`${env.url}/runs?q=${run}`)
    await page.getByRole('row').filter({ hasText: /admin.*\$0\.0032/ }).getByRole('link').click()
    await user.press(page, 'button', 'Unfold all')
    await page.getByRole('cell', { name: 'Kettle' }).waitFor()
    await env.request('DELETE', `/jobs/${name}`)

    const tool = `${name}.refund`
    await env.request('PUT', `/v1/tools/${tool}`, { kind: 'http', description: 'Refunds', risk: 'write', approvers: ['user:carol'], config: { method: 'get', url: `${env.url}/health/live` } })
    await env.request('PUT', `/v1/agents/${name}`, { model: 'scripted/x', tools: [tool], script: [{ tool, arguments: {} }, { reply: 'Finished.' }] })
    const outcomes = (...expected) => until(`the calls are shown as ${expected}`, async () =>
      String(await page.locator('[data-outcome]').evaluateAll((all) => all.map(({ dataset }) => dataset.outcome))) === String(expected), 30_000)
    const ask = async () => (await env.request('POST', '/v1/runs?wait=PT30S', { workflow: { namespace: 'signalbox', name: 'ask-agent' }, input: { agent: name, session: 'desk', message: 'Refund it.' } }))
    const decide = ({ waitingFor }, decision) => env.request('POST', `/v1/approvals/${waitingFor[0].id}/decisions`, { decision, reason: 'Checked.' }, env.carol)
    const first = await ask()
    await decide(first, 'approve')
    await env.ended(first.id)
    const second = await ask()
    await page.goto(`${env.url}/agents/${name}?session=desk`)
    await outcomes('succeeded', 'approval')
    await decide(second, 'reject')
    await outcomes('succeeded', 'rejected')
    await page.reload()
    await outcomes('succeeded', 'rejected')
    assert.equal(await page.getByRole('list', { name: 'Transcript' }).locator('[data-state=done]').count(), 1)
    await user.write(page, /^Message$/, 'Once more.')
    await user.press(page, 'button', 'Send')
    await outcomes('succeeded', 'rejected', 'approval')
    const third = (await page.getByRole('link', { name: 'Review this call' }).getAttribute('href')).split('/').at(-1)
    await decide({ waitingFor: [{ id: third }] }, 'reject')
  },
}
