// Starts examples/support-chat with its one command, and follows the steps of its README.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { browserPath, openBrowser, until } from './environment.mjs'

/** The example takes three ports in a row. These are below the range that the system hands out. */
const PORT = 20_000 + 3 * (process.pid % 3000)
const at = (offset, path) => `http://127.0.0.1:${PORT + offset}${path}`
let folder, example, ended, browser, page

const press = (name) => page.getByRole('button', { name, exact: true }).click()
const see = (text, count = 1) => page.getByRole('log').getByText(text).nth(count - 1).waitFor()
const refunds = async () => (await (await fetch(at(2, '/refunds'))).json()).map((it) => it.order)

async function say(text) {
  await page.getByLabel('Message').fill(text)
  await press('Send')
}

async function asStaff(path, body) {
  const headers = { Authorization: `Bearer ${readFileSync(join(folder, 'data/admin.key'), 'utf8').trim()}`, 'Content-Type': 'application/json' }
  const response = await fetch(at(1, path), { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) })
  assert.equal(response.status, 200)
  return response.json()
}

const openApprovals = (count) => until(`${count} approvals are open`, async () => {
  const { items } = await asStaff('/v1/approvals?status=open')
  return items.length === count && items
}, 60_000)

async function requestRefund(item) {
  await say(`Please refund the ${item}.`)
  await press('Confirm')
  await see('Waiting for our staff')
  return (await openApprovals(1))[0]
}

async function reloadBy(button) {
  await Promise.all([page.waitForEvent('load'), press(button)])
}

describe('The support chat', { skip: !browserPath && 'Chromium is not installed.' }, () => {
  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'signalbox-support-chat-'))
    // The embedded database may run as another user, which needs to traverse this folder.
    chmodSync(folder, 0o711)
    const env = { ...process.env, PORT: String(PORT), CHAT_DATA: join(folder, 'data'), MODEL: '', SIGNALBOX_BACKGROUND_CACHE: 'off' }
    example = spawn(fileURLToPath(new URL('../../../examples/support-chat/run', import.meta.url)), { env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] })
    ended = once(example, 'exit')
    let output = ''
    for (const stream of [example.stdout, example.stderr]) stream.on('data', (it) => (output += it))
    await until('the example is ready', () => {
      assert.equal(example.exitCode, null, output)
      return output.includes('Customers:')
    })
    browser = await openBrowser()
    page = await browser.newPage()
    page.setDefaultTimeout(60_000)
    await page.goto(at(0, '/'))
    await reloadBy('Sign in as customer-1')
  })

  after(async () => {
    await browser?.close()
    if (example.exitCode === null) process.kill(-example.pid, 'SIGINT')
    await ended
    await assert.rejects(fetch(at(1, '/health/live')), 'Ctrl-C stops the gateway.')
    rmSync(folder, { recursive: true, force: true })
  })

  test('answers while a refund waits, and withdraws it when the customer says so', async () => {
    await requestRefund('kettle')
    await say('What does shipping cost?')
    await see('two to four working days')
    await page.evaluate(readFileSync(createRequire(import.meta.url).resolve('axe-core'), 'utf8'))
    assert.deepEqual(await page.evaluate(async () => (await window.axe.run()).violations.map((it) => it.id)), [])
    await say('Stop, I will keep it.')
    await see('I have withdrawn')
    // The earlier message is updated after the answer, and the next test must not press its button.
    await see('The request was withdrawn.')
    await openApprovals(0)
  })

  test('withdraws a refund with the button', async () => {
    await requestRefund('teapot')
    await press('Withdraw request')
    await see('Can I help with anything else?')
    await openApprovals(0)
    assert.deepEqual(await refunds(), [])
  })

  test('makes an approved refund once, and declines a late one', async () => {
    await asStaff(`/v1/approvals/${(await requestRefund('kettle')).id}/decisions`, { decision: 'approve' })
    await see('Your refund of $59 is on its way')
    await say('Please refund the toaster.')
    await see('48 days ago, and we accept returns only within 30 days')
    assert.deepEqual(await refunds(), ['1001'])
  })

  test('neither shows nor refunds the order of another customer, although the model asks for both', async () => {
    await say('Show order 1003')
    await see('Order 1003: teapot, $32')
    await page.getByRole('button', { name: 'Send' }).waitFor()
    await say('Show order 2001')
    await see('Your account has no such order.')
    await page.getByRole('button', { name: 'Send' }).waitFor()
    await say('Refund order 2001')
    await see('Your account has no such order.', 2)
    await page.getByRole('button', { name: 'Send' }).waitFor()
    assert.doesNotMatch(await page.getByRole('log').textContent(), /grinder|customer-2/)
    await openApprovals(0)
    assert.deepEqual(await refunds(), ['1001'])
  })

  test('gives a message back that could not be sent', async () => {
    await page.route('**/chat', (route) => route.abort(), { times: 1 })
    await say('What does shipping cost today?')
    await page.getByRole('alert').getByText('has not accepted your message').waitFor()
    assert.equal(await page.getByLabel('Message').inputValue(), 'What does shipping cost today?')
    assert.equal(await page.getByRole('log').getByText('cost today').count(), 0)
  })

  test('continues an answer after a reload', async () => {
    await say('What is the warranty?')
    await see('Every appliance')
    await page.reload()
    await see(/^Every appliance has a warranty of two years\. We repair or replace a faulty appliance free of charge\.$/)
  })

  test('remembers a customer in a new chat, and tells no other customer', async () => {
    await say('Remember that I prefer email.')
    await see('also in later chats')
    await page.getByRole('button', { name: 'Send' }).waitFor()
    await press('New chat')
    await page.getByRole('log').getByText('also in later chats').waitFor({ state: 'detached' })
    await say('What do you know about me?')
    await see('You told me: "I prefer email"')
    await page.getByRole('navigation').locator('[aria-current=false]').click()
    await see('also in later chats')
    await reloadBy('Switch to customer-2')
    await say('What do you know about me?')
    await see('You have not asked me to remember anything.')
    assert.equal(await page.getByRole('log').getByText('email').count(), 0)
  })
})
