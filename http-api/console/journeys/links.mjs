// Journeys that decide through a personal link on a phone, without signing in.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { assertAccessible, PHONE } from './accessibility.mjs'
import { until } from './environment.mjs'

const ACCOUNT = '1234567890123456789'
const OTHER_ACCOUNT = '9876543210987654103'
const EMAIL = `Hello,\n\n${'I ordered 2*3*4 boards, and the <b>top</b> one arrived split. '.repeat(8)}\nhttps://shop.example/${'x'.repeat(90)}\n[note]: "200" is enough.`

/** @typedef {{ env: import('./environment.mjs').Environment, user: typeof import('./input.mjs').mouse, open: (path: string, key: null) => Promise<Page>, name: string }} Context */
/** @typedef {import('playwright-core').Page} Page */

/**
 * Runs the steps with a stand-in for the shop and the channel, lowers the refund through the link, and checks what is paid.
 * @param {Context} context
 * @param {string[]} steps
 * @param {boolean} rejectsFirst
 */
async function lowerRefund({ env, user, open, name }, steps, rejectsFirst) {
  /** @type {string[]} */
  const paid = []
  /** @type {string[]} */
  const links = []
  const server = createServer(async (request, response) => {
    const body = await text(request)
    if (request.url === '/pay') paid.push(body)
    else links.push(...(body.match(/\/v1\/links\/[\w.-]+/) ?? []))
    response.end('{}')
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  try {
    const url = `http://127.0.0.1:${server.address().port}`
    await env.request('PUT', `/v1/secrets/${name}`, { value: 'secret-of-the-stand-in' })
    await env.request('PUT', `/v1/channels/${name}`, {
      kind: 'webhook',
      people: [{ principal: 'user:carol' }],
      config: { url, secret: name },
    })
    await env.request('PUT', `/v1/tools/${name}`, {
      kind: 'http',
      description: 'Refunds',
      risk: 'write',
      parameters: { type: 'object', ...SCHEMA },
      config: { method: 'post', url: `${url}/pay` },
    })
    await env.workflow(name, steps)
    const run = await env.run(name, { email: EMAIL })
    const page = await open(await until('the link arrives', () => links[0], 30_000), null)
    await page.setViewportSize(PHONE)
    if (rejectsFirst) {
      await user.write(page, /^Reason/, 'Only *one* board is split.')
      await user.press(page, 'button', 'Reject')
      assert.equal((await env.ended(run.id)).status, 'faulted')
      await env.request('POST', `/v1/runs/${run.id}/retry`, {})
      await page.goto(env.url + (await until('a new link arrives', () => links.find((it) => it !== links[0]), 30_000)))
      await page.getByRole('blockquote').getByText('Only *one* board is split.').waitFor()
      await page.getByLabel('Note').waitFor()
    }
    await page.getByText(/^Planned call/).waitFor()
    assert.ok((await page.getByRole('article').innerText()).includes(EMAIL))
    assert.equal(await page.getByLabel(/^Email/).count(), 0)
    assert.equal(await page.getByLabel(/^Account/).inputValue(), ACCOUNT)
    const amount = page.getByLabel(/^Amount/)
    assert.equal(await amount.inputValue(), '900.10')
    await user.write(page, /^Amount/, '200,50')
    await page.getByText(/^Enter a number without commas/).waitFor()
    await user.write(page, /^Amount/, '5000')
    await user.write(page, /^Account/, OTHER_ACCOUNT)
    await user.press(page, 'button', 'Approve')
    const refusal = page.getByRole('alert').getByText(/^The field “Amount” must .*1000/)
    await refusal.waitFor()
    await amount.and(page.locator('[aria-invalid=true]:focus')).waitFor()
    const { y, height } = await refusal.boundingBox()
    assert.ok(y >= 0 && y + height <= PHONE.height, 'The refusal is outside the window.')
    // Both edits survive the refusal. The account is not typed again.
    assert.equal(await amount.inputValue(), '5000')
    assert.equal(await page.getByLabel(/^Account/).inputValue(), OTHER_ACCOUNT)
    await assertAccessible(page, `link-${name}`, { strict: true })
    await user.write(page, /^Amount/, '200.50')
    await refusal.waitFor({ state: 'hidden' })
    assert.equal(await page.getByRole('article').locator('[role=alert], [aria-invalid=true]').count(), 0)
    await user.press(page, 'button', 'Approve')
    await page.getByRole('status').getByText('Approved.').waitFor()
    await env.ended(run.id)
    assert.equal(paid.length, 1)
    assert.ok(!('note' in JSON.parse(paid[0])))
    assert.match(paid[0], new RegExp(`"account":${OTHER_ACCOUNT}[,}]`))
    assert.match(paid[0], /"amount":200\.50[,}]/)
    assert.equal(JSON.parse(paid[0]).email, EMAIL)
    assert.equal((await page.reload()).status(), 410)
  } finally {
    server.close()
  }
}

const VALUES = `{ email: '\${ .email }', account: ${ACCOUNT}, amount: 900.10 }`
/** The form does not check `exclusiveMaximum`, so the gateway refuses a larger amount. */
const SCHEMA = {
  required: ['account', 'amount'],
  properties: { account: { type: 'integer' }, amount: { type: 'number', exclusiveMaximum: 1000 } },
}

/** @type {Record<string, (context: Context) => Promise<void>>} */
export const linkJourneys = {
  'a personal link shows a call and its earlier rejection, and the edit is paid': (context) =>
    lowerRefund(
      context,
      [
        `pay: { call: tool, with: { tool: ${context.name}, arguments: ${VALUES}, approval: { title: Refund the boards, approvers: ['user:carol'], editable: [account, amount, note], notify: [${context.name}] } } }`,
      ],
      true,
    ),
  'a personal link edits the data of an approval step': (context) =>
    lowerRefund(
      context,
      [
        `ask: { call: approval, with: { title: Refund the boards, approvers: ['user:carol'], data: ${VALUES}, schema: ${JSON.stringify(SCHEMA)}, notify: [${context.name}], onReject: fail } }`,
        `pay: { call: tool, with: { tool: ${context.name}, arguments: '\${ .data }' } }`,
      ],
      false,
    ),
}
