// Journeys for suites, evaluations, drafts, model comparisons, and the files and live words of conversations. Only the long tier runs them.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { assertAccessible, assertAccessibleAtBothWidths } from './accessibility.mjs'
import { until } from './environment.mjs'
import { startRefundShop } from './refundShop.mjs'
import { focusedStep } from './replays.mjs'

const title = (page, name) => page.getByRole('heading', { level: 1, name }).waitFor()

export async function pick(page, label, text) {
  await page.getByRole('combobox', { name: label }).fill(text)
  await page.keyboard.press('Tab')
}

async function downloaded(page, button) {
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: button, exact: true }).click()])
  return readFileSync(await file.path())
}

async function saveToSuite(page, user, suite, cases) {
  await user.press(page, 'button', 'Save to a suite …')
  await pick(page, 'Suite', suite)
  await user.press(page, 'button', /^Save$/)
  await page.getByText(`has received ${cases}.`).waitFor()
}

/** Writes the files of an archive whose entries are not compressed. */
function unpack(archive, folder) {
  for (let at = 0; archive.readUInt32LE(at) === 0x04034b50;) {
    const start = at + 30 + archive.readUInt16LE(at + 26)
    const file = join(folder, archive.toString('utf8', at + 30, start))
    at = start + archive.readUInt32LE(at + 18)
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, archive.subarray(start, at))
  }
}

export const suiteJourneys = {
  async 'jobs are saved as a suite, checked without JSON, evaluated, exported and imported'({ env, user, open, name }) {
    const shop = await startRefundShop(env, name)
    const { id } = await shop.runAgent(`${name}-4711`, 4711)
    await shop.runAgent(`${name}-4712`, 4712)
    const page = await open(`/runs/${id}`)
    await page.getByText(`signalbox suites replay ${name}-4711 -- YOUR_COMMAND`).waitFor()
    await assertAccessible(page, 'recorded-job')
    await saveToSuite(page, user, name, '1 case')
    await until('both jobs are listed', async () => (await env.request('GET', `/v1/runs?q=${name}-`)).items.length === 2, 30_000)
    await page.goto(`${env.url}/runs?q=${name}-`)
    await saveToSuite(page, user, name, '2 cases')
    await page.getByRole('dialog').getByRole('link', { name }).click()

    await user.press(page, 'button', 'Edit checks …')
    await user.press(page, 'button', 'Add check')
    await pick(page, 'Tool', `${name}.refund`)
    await user.press(page, 'button', 'Match an argument')
    await user.write(page, /^Argument/, 'amount')
    await user.write(page, /^Value/, '30')
    await assertAccessible(page, 'suite-checks')
    await user.press(page, 'button', /^Save$/)
    await page.getByText(`The agent calls ${name}.refund with amount = 30.`).waitFor()
    assert.deepEqual((await env.request('GET', `/v1/suites/${name}`)).checks[1].arguments, { amount: 30 })
    await page.getByRole('row', { name: /4712/ }).getByRole('button', { name: 'Edit …' }).click()
    await user.press(page, 'button', 'Add check')
    await page.getByRole('combobox', { name: 'Check 1' }).selectOption('judge')
    await pick(page, 'Judging model', `${name}/small`)
    await user.write(page, /^Criteria/, 'The customer is told about the refund.')
    await user.press(page, 'button', /^Save$/)

    await user.press(page, 'button', 'Evaluate …')
    await pick(page, 'Subject', 'The recorded calls')
    await user.write(page, /^Repeats/, '2')
    await user.press(page, 'button', 'Start evaluation')
    await title(page, '2 of 4 trials passed')
    await page.getByRole('row', { name: /4712, repeat 2 Passed.*Opinion of the model/ }).waitFor()
    assert.match(await page.getByRole('list', { name: 'Pass rates' }).innerText(), /All cases\s+50%[^]*15% to 85%/)
    await assertAccessibleAtBothWidths(page, 'evaluation')
    assert.match(String(await downloaded(page, 'Download JUnit XML')), /failures="2"/)
    await user.press(page, 'link', `${name}-4711, repeat 1`)
    await page.getByText('The trial did not pass.').waitFor()
    await assertAccessible(page, 'trial')

    await page.goto(`${env.url}/suites/${name}`)
    await page.getByRole('row', { name: /Did not pass/ }).waitFor()
    await assertAccessibleAtBothWidths(page, 'suite')
    await user.press(page, 'button', 'Export …')
    const archive = await downloaded(page, 'Export')
    await page.getByText('The export has 2 cases.').waitFor()
    const folder = mkdtempSync(join(tmpdir(), 'signalbox-suite-'))
    try {
      unpack(archive, folder)
      await page.goto(`${env.url}/suites`)
      await page.getByRole('row', { name: /Did not pass/ }).first().waitFor()
      await assertAccessible(page, 'suites')
      await user.press(page, 'button', 'Import …')
      await page.getByLabel('Folder with suite.json').setInputFiles(folder)
      await user.write(page, /^Name/, `${name}-copy`)
      await user.press(page, 'button', /^Import$/)
      await title(page, `${name}-copy`)
      await page.getByRole('heading', { name: '2 cases' }).waitFor()
    } finally {
      rmSync(folder, { recursive: true })
    }
    assert.equal(shop.requests.length, 6)
  },

  async 'the draft of an agent is published only after it has passed the required suite'({ env, user, open, name }) {
    const shop = await startRefundShop(env, name)
    await env.request('PUT', `/v1/agents/${name}`, { model: `${name}/large`, instructions: 'You handle refunds for a shop.', tools: shop.tools })
    await env.request('POST', `/v1/agents/${name}/sessions/desk/messages`, { content: 'The kettle of order 4711 arrived broken. Write to customer@shop.example.' })
    const page = await open(`/agents/${name}?session=desk`)
    await saveToSuite(page, user, name, '1 case')
    await user.press(page, 'button', 'Close')
    await user.press(page, 'button', 'Require a suite …')
    await pick(page, 'Suite', name)
    await user.press(page, 'button', /^Save$/)
    await page.getByText('A change must pass').waitFor()

    const evaluate = async (result) => {
      await page.getByText('The draft cannot be published yet.').waitFor()
      assert.equal(await page.getByRole('button', { name: 'Publish …' }).count(), 0)
      await user.press(page, 'button', 'Run against a suite …')
      await user.press(page, 'button', 'Start evaluation')
      await title(page, result)
      await page.locator('h1 :focus').waitFor()
    }
    await user.press(page, 'button', /^Edit …$/)
    await user.write(page, /^Instructions/, 'You handle refunds for a shop. Round up.')
    await user.press(page, 'button', /^Save$/)
    await page.getByRole('alert').getByText('Select “Save as draft”').waitFor()
    await user.press(page, 'button', 'Save as draft')
    await page.getByRole('table', { name: 'Changes of the draft' }).locator('mark', { hasText: 'Round up.' }).waitFor()
    await assertAccessibleAtBothWidths(page, 'draft')
    await evaluate('0 of 1 trial passed')
    await page.getByRole('table', { name: 'Trials' }).getByRole('link').click()
    await focusedStep(page, /refund effect.*First divergence/)
    await assertAccessibleAtBothWidths(page, 'trial-divergence')

    await page.goto(`${env.url}/agents/${name}`)
    await user.fill(page, 'Edit draft …', [[/^Instructions/, 'You handle refunds for a shop. Be brief.']], /^Save draft$/)
    await page.locator('mark', { hasText: 'Be brief.' }).waitFor()
    await evaluate('1 of 1 trial passed')
    await user.press(page, 'link', 'Open the agent')
    await user.fill(page, 'Publish …', [], /^Publish$/)
    await page.getByText('The draft is now live as version 2.').and(page.locator(':focus')).waitFor()
    assert.match((await env.request('GET', `/v1/agents/${name}`)).instructions, /Be brief/)
    assert.equal(shop.requests.length, 3)
  },

  async 'a crew is replayed with a button, and its draft is published'({ env, user, open, name }) {
    await env.request('PUT', `/v1/agents/${name}`, { model: 'scripted/x', script: [{ reply: 'The fence is green.' }] })
    await env.request('PUT', `/v1/crews/${name}-inner`, { members: [name], tasks: [{ name: 'paint', description: 'Paint it', member: name }] })
    const crew = { members: [{ crew: `${name}-inner` }], tasks: [{ name: 'order', description: 'Have it painted', member: `${name}-inner` }] }
    await env.request('PUT', `/v1/crews/${name}`, crew)
    const { id } = await env.request('POST', '/v1/runs?wait=PT30S', { workflow: { namespace: 'crews', name }, input: { topic: 'The fence' } })
    await env.ended(id)
    const page = await open(`/runs/${id}`)
    await page.getByRole('listitem').filter({ hasText: `${name} (${name}-inner)` }).getByText('The fence is green.').waitFor()
    await assertAccessible(page, 'nested-crew')
    await user.fill(page, 'Replay …', [], 'Start replay')
    await title(page, /^The replay has the same effects$/)

    await page.goto(`${env.url}/crews/${name}`)
    await user.write(page, /^Description/, 'Paints fences')
    await user.press(page, 'button', 'Save as draft')
    await page.getByRole('row', { name: 'Description Not set Paints fences' }).waitFor()
    assert.equal((await env.request('GET', `/v1/crews/${name}`)).description, undefined)
    await assertAccessible(page, 'crew-draft')
    await user.fill(page, 'Publish …', [], /^Publish$/)
    assert.equal((await env.request('GET', `/v1/crews/${name}`)).description, 'Paints fences')

    await page.getByText('The draft is now live').waitFor()
    await user.write(page, /^Description/, 'Paints gates')
    await env.request('PUT', `/v1/crews/${name}`, { ...crew, description: 'Paints walls' })
    await user.press(page, 'button', 'Save as draft')
    await page.getByRole('dialog').getByText('Paints walls').waitFor()
    await user.press(page, 'button', 'Replace their change')
    await page.getByRole('row', { name: 'Description Paints walls Paints gates' }).waitFor()
    await user.fill(page, 'Discard …', [], /^Discard$/)
    await page.getByText('The draft was discarded.').waitFor()
    await until('the form shows the live crew', async () => await page.getByLabel(/^Description/).first().inputValue() === 'Paints walls', 30_000)

    await env.request('PUT', `/v1/suites/${name}`, {})
    await env.request('POST', `/v1/suites/${name}/cases`, { runs: [id] })
    await env.request('PUT', `/v1/agents/${name}/draft`, { model: 'scripted/x', instructions: 'Paint it green.', script: [{ reply: 'The fence is green.' }] })
    await page.goto(`${env.url}/suites/${name}`)
    await user.press(page, 'button', 'Evaluate …')
    await pick(page, 'Subject', `Crew ${name}`)
    await page.getByRole('combobox', { name: 'Version' }).selectOption('member')
    await pick(page, 'Member', `Agent ${name}`)
    await user.press(page, 'button', 'Start evaluation')
    await page.getByText(`tests the live crew ${name} with the draft of the agent ${name}`).waitFor()
    await title(page, /passed/)
  },

  async 'a running evaluation is cancelled, and a reader is offered no change'({ env, user, open, name }) {
    await (await startRefundShop(env, name)).runAgent(name, 4711)
    await env.request('POST', `/v1/suites/${name}/cases`, { jobs: [name] })
    const { id } = await env.request('POST', `/v1/suites/${name}/evaluations`, { subject: { kind: 'external' }, repeats: 2 })
    const { secret } = await env.request('POST', '/v1/keys', { principal: `user:${name}`, roles: ['member'], scopes: ['suite:read'] })
    const reader = await open(`/suites/${name}`, secret)
    await reader.getByRole('row', { name: /An external agent Running/ }).waitFor()
    assert.deepEqual(await reader.getByRole('main').getByRole('button').allInnerTexts(), [])
    const page = await open(`/evaluations/${id}`)
    await title(page, 'The evaluation is running')
    await user.fill(page, 'Cancel evaluation …', [], /^Cancel evaluation$/)
    await title(page, 'The evaluation was cancelled')
    await page.getByRole('row', { name: /repeat 2 Skipped/ }).waitFor()
  },

  async 'the reply of a crew’s member appears while it is written'({ env, open, name }) {
    let finish
    const chunk = (delta, reason = null) => `data: ${JSON.stringify({ id: 'chunk', object: 'chat.completion.chunk', model: 'slow', choices: [{ index: 0, delta, finish_reason: reason }] })}\n\n`
    const provider = createServer((request, response) => {
      request.resume()
      response.writeHead(200, { 'Content-Type': 'text/event-stream' })
      response.write(chunk({ role: 'assistant', content: 'The fence will be ' }))
      finish = () => response.end(`${chunk({ content: 'green.' }, 'stop')}data: [DONE]\n\n`)
    }).listen(0, '127.0.0.1').unref()
    await once(provider, 'listening')
    await env.request('PUT', `/v1/providers/${name}`, { kind: 'openai', baseUrl: `http://127.0.0.1:${provider.address().port}/v1`, apis: ['chat'] })
    await env.request('PUT', `/v1/agents/${name}`, { model: `${name}/slow`, stream: true })
    await env.request('PUT', `/v1/crews/${name}`, { members: [name], tasks: [{ name: 'paint', description: 'Choose a colour', member: name }] })
    const { id } = await env.request('POST', '/v1/runs', { workflow: { namespace: 'crews', name }, input: { topic: 'The fence' } })
    const page = await open(`/runs/${id}`)
    const writing = page.getByRole('list', { name: 'Replies in progress' })
    await writing.getByText('The fence will be').waitFor()
    await assertAccessible(page, 'crew-words')
    finish()
    await page.getByRole('list', { name: 'Transcript' }).getByText('The fence will be green.').waitFor()
    assert.equal(await writing.count(), 0)
  },

  async 'a cheaper model is compared on a thread'({ env, user, open, name }) {
    const shop = await startRefundShop(env, name)
    const { id } = await shop.runAgent(name, 4711)
    const page = await open(`/runs/${id}`)
    await user.press(page, 'link', 'Open thread')
    await user.press(page, 'button', 'Would a cheaper model do?')
    await pick(page, 'Model', `${name}/small`)
    await user.press(page, 'button', /^Compare$/)
    await title(page, `${name}/small agrees in 3 of 4 turns`)
    await page.getByRole('row', { name: /^Cost .* 9\d% less$/ }).waitFor()
    await page.getByRole('listitem').filter({ hasText: /Turn 2\s*Different/ }).locator('[data-change=value] mark', { hasText: '43' }).waitFor()
    await assertAccessibleAtBothWidths(page, 'model-comparison')
    const comparison = page.url().split('/').at(-1)
    await user.press(page, 'link', 'the thread')
    await page.getByRole('row', { name: `${name}/small 75% of 4 turns` }).waitFor()
    await assertAccessibleAtBothWidths(page, 'thread-comparisons')

    for (const text of [id, comparison]) await until('the job is listed', async () => (await env.request('GET', `/v1/runs?q=${text}`)).items.length)
    await page.goto(`${env.url}/runs`)
    const rows = page.getByRole('region', { name: 'Runs' }).getByRole('link')
    await rows.filter({ hasText: `${name}.job` }).waitFor()
    assert.equal(await rows.filter({ hasText: /^(Trial|Model comparison)/ }).count(), 0)
    await user.press(page, 'button', 'More filters')
    await page.getByLabel('Show trials').press('Space')
    await rows.filter({ hasText: `Model comparison: ${name}/small` }).waitFor()
    assert.equal(shop.requests.length, 3)
  },

  async 'a session shows a raster image, and offers every other file only for download'({ env, open, name }) {
    const page = await open('/agents')
    const png = (await page.screenshot({ clip: { x: 0, y: 0, width: 640, height: 300 } })).toString('base64')
    const large = Buffer.alloc(500_000, 0xfe)
    const svg = '<svg xmlns="http://www.w3.org/2000/svg"><text>Chart</text></svg>'
    await env.request('PUT', `/v1/agents/${name}`, { model: 'scripted/x', script: [{ reply: 'I have the files.' }] })
    await env.request('POST', `/v1/agents/${name}/sessions/desk/messages`, { content: 'What is wrong here?', attachments: [
      { name: 'screen.png', mediaType: 'image/png', data: png },
      { name: '<b>chart</b>.svg', mediaType: 'image/svg+xml', data: btoa(svg) },
      { name: 'large.bin', mediaType: 'application/octet-stream', data: large.toString('base64') },
      { name: 'remote.png', mediaType: 'image/png', url: 'https://shop.example/remote.png' },
    ] })
    await page.goto(`${env.url}/agents/${name}?session=desk`)
    await until('the image is drawn', () => page.getByRole('img', { name: 'screen.png' }).evaluate((image) => image.naturalWidth === 640), 30_000)
    assert.equal(await page.getByRole('list', { name: 'Transcript' }).locator('img').count(), 1)
    assert.equal(String(await downloaded(page, 'Download <b>chart</b>.svg')), svg)
    assert.ok(large.equals(await downloaded(page, 'Download large.bin')))
    await assertAccessible(page, 'session-files')
  },

  async 'a session shows the answer after a handoff, and the files that tools added to a reply'({ env, open, name }) {
    const page = await open('/agents')
    const png = (await page.screenshot({ clip: { x: 0, y: 0, width: 320, height: 100 } })).toString('base64')
    const chart = { content: [{ type: 'image', mimeType: 'image/png', data: png }] }
    const service = createServer((_, response) => response.writeHead(200, { 'Content-Type': 'application/json' }).end(JSON.stringify(chart))).listen(0, '127.0.0.1').unref()
    await once(service, 'listening')
    await env.request('PUT', `/v1/tools/${name}.chart`, { kind: 'http', risk: 'read', description: 'Draws a chart.', config: { method: 'get', url: `http://127.0.0.1:${service.address().port}/` } })
    await env.request('PUT', `/v1/agents/${name}-billing`, { model: 'scripted/x', tools: [`${name}.chart`], script: [{ tool: `${name}.chart`, arguments: {} }, { reply: 'Here are your refunds.' }] })
    await env.request('PUT', `/v1/agents/${name}`, { model: 'scripted/x', handoffs: [`${name}-billing`], script: [{ tool: 'message.handoff', arguments: { to: `${name}-billing`, message: 'Refunds' } }] })
    for (const agent of [name, `${name}-billing`]) {
      await env.request('POST', `/v1/agents/${agent}/sessions/own/messages`, { content: 'Show my refunds.' })
      await page.goto(`${env.url}/agents/${agent}?session=own`)
      const answer = page.getByRole('list', { name: 'Transcript' }).getByRole('listitem').filter({ hasText: /billing[^]*Here are your refunds/i }).last()
      await until('the image is drawn', () => answer.getByRole('img').evaluate((image) => image.naturalWidth === 320), 30_000)
      await assertAccessible(page, `session-reply-${agent}`)
    }
  },
}
