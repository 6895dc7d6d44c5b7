// Journeys through the editor's suggestions and the forms for guardrails, channels and knowledge.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { assertAccessibleAtBothWidths } from './accessibility.mjs'
import { until } from './environment.mjs'
import { startOpenAiStandIn } from './standIns.mjs'

const STEP_OUTPUTS = JSON.parse(readFileSync(new URL('../src/workflow/stepOutputs.json', import.meta.url), 'utf8'))
const WEBHOOK = { kind: 'webhook', config: { url: 'https://ops.example.com/approvals', secret: 'hook-secret' } }

/** Creates the data of the pages with forms, and returns their paths. */
export async function formPages(env) {
  await env.request('PUT', '/v1/guardrails/contracts', { agents: ['lawyer'], checks: [{ detector: 'personal', on: ['input', 'output'], action: 'redact' }] })
  await env.request('PUT', '/v1/channels/ops', WEBHOOK)
  await env.request('PUT', '/v1/knowledge/handbook', {})
  return { guardrails: '/guardrails', channels: '/channels', webhooks: '/webhooks', knowledge: '/knowledge', documents: '/knowledge/handbook', history: '/agents/reviewer/versions' }
}

const typeOf = (value) => (Array.isArray(value) ? 'array' : typeof value)

/** Asserts that a real output has every field that the editor suggests, and, if it is complete, no field that the editor warns about. */
function assertFields(kind, output, complete = true) {
  const fields = STEP_OUTPUTS[kind]
  const seen = `${kind} returned ${JSON.stringify(output)}`
  for (const [name, { type, optional, enum: choices }] of Object.entries(fields)) {
    if (optional) continue
    assert.ok(name in output, `${name}: ${seen}`)
    if (type) assert.equal(typeOf(output[name]), type === 'integer' ? 'number' : type, `${name}: ${seen}`)
    if (choices) assert.ok(choices.includes(output[name]), `${name}: ${seen}`)
  }
  if (complete) assert.deepEqual(Object.keys(output).filter((name) => !(name in fields)), [], seen)
}

/** Runs each built-in kind of step once, and compares its output with the editor's description of it. */
async function assertStepOutputs(env, name) {
  await env.request('PUT', `/v1/agents/${name}`, { model: 'scripted/x', script: [{ reply: 'Done' }] })
  await env.request('PUT', `/v1/crews/${name}`, { members: [name], tasks: [{ name: 'answer', description: 'Answer', member: name }] })
  await env.request('PUT', `/v1/secrets/${name}`, { value: 'key-of-the-stand-in' })
  await env.request('PUT', `/v1/providers/${name}`, { kind: 'openai', baseUrl: await startOpenAiStandIn('key-of-the-stand-in', ['small']), apis: ['chat'], apiKeySecret: name })
  const steps = {
    approval: "call: approval, with: { title: Go, approvers: ['role:admin'], expires: PT0.1S, onReject: continue }",
    agent: `call: agent, with: { agent: ${name}, message: Go }`,
    agentInConversation: `call: agent, with: { agent: ${name}, message: Go, session: other, conversation: main }`,
    crew: `call: crew, with: { crew: ${name}, topic: Go }`,
    model: `call: model, with: { model: ${name}/small, request: { messages: [{ role: user, content: Go }] } }`,
    say: 'call: say, with: { conversation: side, by: ada, text: Hello }',
    memoryAdd: 'call: memory, with: { scope: namespace, text: Lunch is at noon }',
    memorySearch: 'call: memory, with: { scope: namespace, query: lunch }',
    httpResponse: `call: http, with: { method: get, endpoint: '${env.url}/health/live', output: response }`,
    event: "emit: { event: { with: { source: 'https://example.com', type: checked } } }",
  }
  const branches = Object.entries(steps).map(([kind, step]) => `{ ${kind}: { ${step} } }`)
  await env.workflow(name, [`all: { fork: { branches: [${branches.join(', ')}] } }`])
  const { output, error } = await env.ended((await env.run(name)).id)
  assert.equal(error, undefined)
  Object.keys(steps).forEach((kind, index) => assertFields(kind, output[index], !['event', 'agentInConversation', 'model'].includes(kind)))
}

export const formJourneys = {
  async 'the editor suggests the fields that steps return, and an approved run takes the default branch'({ env, user, open, name }) {
    await assertStepOutputs(env, `${name}-outputs`)
    await env.workflow(name, ["ask: { call: approval, with: { title: Pay, approvers: ['role:admin'] } }"])
    const page = await open(`/workflows/default/${name}?side=inputs`)
    await user.write(page, 'Name of a new input', 'order')
    await user.press(page, 'button', 'Add input')
    await user.press(page, 'button', 'Add a step after Ask')
    await user.pick(page, 'Branch on a condition')
    await user.press(page, 'button', /^Add a step .*approve/i)
    await user.pick(page, 'Set values')
    await user.write(page, /^Note$/, '')
    await user.press(page, 'button', 'Insert a value into Note')
    await user.press(page, 'menuitem', 'Input: order')
    assert.equal(await page.getByLabel(/^Note$/).inputValue(), '‹Input: order›')
    await user.press(page, 'tab', 'Trigger')
    for (const trigger of ['When a webhook is called', 'Only on request']) {
      const checked = page.waitForResponse((response) => response.url().endsWith('/check') && response.request().postData().includes('hook') === trigger.includes('hook'))
      await user.choose(page, 'Start the workflow', trigger)
      assert.deepEqual((await (await checked).json()).faults, [], trigger)
    }
    await user.fill(page, /^Publish …/, [], /^Publish$/)
    const run = await env.run(name, { order: '4711' })
    await env.request('POST', `/v1/approvals/${run.waitingFor[0].id}/decisions`, { decision: 'approve' })
    assert.deepEqual((await env.ended(run.id)).output, { note: '4711' })
  },

  async 'a guardrail, a channel and a knowledge base are set up in forms'({ env, user, open, name }) {
    const page = await open('/guardrails')
    await user.press(page, 'button', 'New guardrail …')
    await user.write(page, /^Name$/, name)
    await user.choose(page, /^Detect/, 'Listed words')
    await user.write(page, /^Words/, 'merger\nlayoffs')
    await user.write(page, /^Agents/, name)
    await page.keyboard.press('Tab')
    await user.press(page, 'button', 'Save')
    await page.getByRole('row', { name: new RegExp(`${name} Listed words: redact in prompts Agents: ${name}`) }).waitFor()
    assert.deepEqual((await env.request('GET', `/v1/guardrails/${name}`)).checks[0].options, { any: ['merger', 'layoffs'] })

    await env.request('PUT', `/v1/channels/${name}`, WEBHOOK)
    await user.press(page, 'link', 'Settings')
    await user.press(page, 'link', 'Channels')
    await page.getByRole('row', { name: new RegExp(`^${name} Webhook`) }).getByRole('button', { name: 'Edit …' }).click()
    await user.write(page, /^URL/, 'https://example.com/new')
    await user.press(page, 'button', 'Save')
    await until('the channel is saved', async () => (await env.request('GET', `/v1/channels/${name}`)).config.url === 'https://example.com/new', 30_000)

    await env.request('PUT', `/v1/hooks/${name}`, { type: 'github', secret: 'not-stored' })
    await user.press(page, 'link', 'Webhooks')
    await page.getByRole('row', { name: new RegExp(`^${name} GitHub`) }).filter({ hasText: 'Deliveries are refused. The call' }).getByRole('button', { name: 'Edit …' }).click()
    await user.choose(page, /^Sender/, 'Standard Webhooks')
    await user.press(page, 'button', 'Save')
    await page.getByRole('row', { name: new RegExp(`^${name} Standard Webhooks All teams`) }).waitFor()

    await user.press(page, 'link', 'Build')
    await user.press(page, 'link', 'Knowledge')
    await user.fill(page, 'New knowledge base …', [[/^Name$/, name]], 'Save')
    const file = (fileName, text) => ({ name: fileName, mimeType: 'text/plain', buffer: Buffer.from(text) })
    await page.locator('input[type=file]').setInputFiles([file(`${'x'.repeat(300)}.md`, 'Too long'), file('leave #1.md', 'Everyone has 30 days of leave.')])
    await page.getByRole('list', { name: 'Uploads' }).getByText(/must be a file name/).waitFor()
    await page.getByText('Indexed 1 passage', { exact: true }).waitFor()
    await user.write(page, 'Question', 'leave')
    await user.press(page, 'button', 'Search')
    await page.getByRole('list', { name: 'Passages' }).getByText(/30 days of leave/).waitFor()
    const withPicture = file('returns-and-refunds-policy-for-marketplace-sellers.html', '<html><body><p>Goods can be returned.</p><img src="label.png"></body></html>')
    await page.locator('input[type=file]').setInputFiles([withPicture, ...Array.from({ length: 20 }, (_, i) => file(`office-${i}.md`, `Office ${i} opens at nine.`))])
    await page.getByText('Finished 23 of 23 files, 2 with a problem.').waitFor({ timeout: 120_000 })
    await page.getByRole('heading', { name: '22 documents' }).waitFor()
    await user.write(page, 'Find a document', 'RETURNS')
    await page.getByText('1 of 1 shown').waitFor()
    await assertAccessibleAtBothWidths(page, 'knowledge')
    await user.fill(page, 'Delete …', [], /^Delete$/)
    await assert.rejects(env.request('GET', `/v1/knowledge/${name}`), /404/)
  },
}
