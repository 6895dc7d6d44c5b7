// Journeys that sign in and decide approvals.
import assert from 'node:assert/strict'
import { assertAccessibleAtBothWidths, PHONE } from './accessibility.mjs'

/** Requests an agent's tool call that needs two approvals. The call is never executed. */
async function payment(env, name) {
  await env.request('PUT', `/v1/tools/${name}`, { kind: 'http', description: 'Pays', risk: 'write', approvers: ['role:compliance-officer'], approval: { quorum: 2 }, parameters: { type: 'object', properties: { amount: { type: 'number' } } }, config: { url: `${env.url}/health/live` } })
  await env.request('PUT', `/v1/agents/${name}`, { model: 'scripted/x', tools: [name], script: [{ tool: name, arguments: { amount: 40 } }, { reply: 'Paid.' }] })
  await env.workflow(name, [`pay: { call: agent, with: { agent: ${name}, message: Pay 40 } }`])
  return (await env.run(name)).waitingFor[0].id
}

export const approvalJourneys = {
  async 'a user signs in and out'({ env, user, open }) {
    const page = await open('/', null)
    await user.write(page, 'API key', env.carol)
    await user.press(page, 'button', 'Sign in')
    await page.getByRole('link', { name: 'Approvals' }).first().waitFor()
    assert.equal(new URL(page.url()).pathname, '/')
    await user.press(page, 'button', 'Sign out')
    await page.getByLabel('API key').waitFor()
    assert.equal((await page.request.get(`${env.url}/v1/me`)).status(), 401)
  },

  async 'an approver edits a draft in its form'({ env, user, open, name }) {
    const schema = '{ required: [body], properties: { body: { type: string, title: Reply, minLength: 5 } } }'
    await env.workflow(name, [`ask: { call: approval, with: { title: Send, approvers: ['role:compliance-officer'], data: { to: ada, body: Draft }, schema: ${schema} } }`])
    const run = await env.run(name)
    const page = await open(`/approvals/${run.waitingFor[0].id}`, env.carol)
    await user.write(page, /^Reply/, 'No')
    await user.press(page, 'button', /^Approve$/)
    await page.getByRole('form', { name: 'Data' }).getByText(/“Reply” must be at least 5/).waitFor()
    await user.write(page, /^Reply/, 'It ships today.')
    await page.getByText(/must be at least 5/).waitFor({ state: 'hidden' })
    await user.press(page, 'button', /^Approve$/)
    assert.deepEqual((await env.ended(run.id)).output.data, { to: 'ada', body: 'It ships today.' })
  },

  async 'a 64-bit ID is shown with all its digits, and survives an edit of another argument'({ env, user, open, name }) {
    const order = '9007199254740993'
    await env.request('PUT', `/v1/tools/${name}`, { kind: 'http', description: 'Pays', risk: 'write', approvers: ['role:compliance-officer'], approval: { quorum: 2 }, config: { method: 'post', url: env.environment.SANDBOX_URL } })
    const send = (path, options) => fetch(env.url + path, { headers: { Authorization: `Bearer ${env.admin}`, 'Content-Type': 'application/json' }, ...options })
    const { approvalId, run } = await (await send(`/v1/tools/${name}/call`, { method: 'POST', body: `{"arguments": {"order": ${order}, "amount": 40}}` })).json()
    const page = await open(`/approvals/${approvalId}`, env.carol)
    await page.getByText(order, { exact: true }).waitFor()
    await user.press(page, 'button', 'Edit arguments')
    await user.write(page, 'Amount', '30')
    await Promise.all([page.waitForResponse(/decisions$/), user.press(page, 'button', /^Approve(?! in advance)/)])
    const stored = await (await send(`/v1/approvals/${approvalId}`)).text()
    assert.match(stored, /"amount":30/)
    assert.doesNotMatch(stored, /9007199254740992/)
    await env.request('POST', `/v1/runs/${run}/cancel`, {})
  },

  async 'an approval with an unreported related action fits the window'({ env, open, name }) {
    const id = await payment(env, name)
    const page = await open(`/approvals/${id}`, env.carol)
    const action = { id: 'r-1', run: 'r', tool: 'refund', state: 'awaitingDecision', unreported: true, at: new Date().toISOString(), owner: 'user:ann', arguments: { order: 'W-4711', note: 'The parcel arrived damaged.' } }
    await page.route(`**/v1/approvals/${id}`, async (route) => route.fulfill({ json: { ...await env.request('GET', `/v1/approvals/${id}`), relatedActions: [action], hiddenRelatedActions: { succeeded: 1 } } }))
    await page.setViewportSize({ width: 1200, height: 1000 })
    await page.reload()
    await page.getByText('Not reported to the requester').waitFor()
    await page.getByText('W-4711').waitFor()
    await page.getByText('Related actions that you may not see: 1 succeeded.').waitFor()
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth))
    await env.request('POST', `/v1/runs/${id.slice(0, id.lastIndexOf('-'))}/cancel`, {})
  },

  async 'the officer approves the review'({ env, user, open }) {
    const { run, title } = await env.review()
    const page = await open('/', env.carol)
    await user.press(page, 'link', new RegExp(title.replace(/[^\w ]/g, '.')))
    await user.press(page, 'button', 'Accept the rest')
    await user.write(page, /^Reason/, 'It is as it should be')
    await user.press(page, 'button', 'Approve')
    await page.getByText(/^Approved\. The run (continues|has ended)\.$/).waitFor()
    assert.equal((await env.ended(run)).status, 'completed')
  },

  async 'the officer answers 20 findings on a phone, with the keyboard'({ env, user, open }) {
    const line = (i) => (i === 0 ? `key = "AKIA${'IOSFODNN7EXAMPLE'}"` : `requests.get("https://partner-${i}.example.com/v1/customers/export", verify=False)`)
    const file = (i) => `diff --git a/sync/job_${i}.py b/sync/job_${i}.py\n--- a/sync/job_${i}.py\n+++ b/sync/job_${i}.py\n@@ -${i + 1} +${i + 1} @@\n-pass\n+${line(i)}\n`
    const { id, run } = await env.review(Array.from({ length: 20 }, (_, i) => file(i)).join(''))
    const page = await open(`/approvals/${id}`, env.carol)
    await page.getByRole('heading', { name: '20 items' }).waitFor()
    const wide = page.viewportSize()
    await page.setViewportSize(PHONE)
    await user.press(page, 'button', 'Approve')
    await page.getByRole('alert').getByText('An item of high severity needs its own answer.').waitFor()
    await page.getByRole('radiogroup', { name: /AWS access key/ }).locator(':focus').waitFor()
    for (const key of ['Space', 'Tab', 'Tab', 'ArrowRight', 'Tab']) await page.keyboard.press(key)
    await page.keyboard.type('Verify the certificate.')
    await user.press(page, 'button', 'Accept the rest')
    await page.getByText(/^19 accepted, 1 rejected, 0 without/).waitFor()
    assert.equal(await page.getByRole('button', { name: 'Accept the rest' }).count(), 0)
    assert.ok(await page.getByRole('button', { name: 'Approve', exact: true }).isDisabled())
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth))
    await page.setViewportSize(wide)
    await assertAccessibleAtBothWidths(page, 'findings')
    await user.press(page, 'button', 'Reject')
    await page.getByText('Rejected by carol: Verify the certificate.').waitFor()
    assert.equal(await page.getByText('Accepted by carol').count(), 19)
    assert.equal((await env.ended(run)).output.decision, 'reject')
  },

  async 'the settings of the review are edited and published as YAML'({ env, user, open }) {
    const page = await open('/workflows/compliance/team')
    await page.getByText('These are settings').waitFor()
    await page.locator('.cm-content').focus()
    await page.keyboard.press('ControlOrMeta+End')
    await page.keyboard.insertText('\n  partSize: 50000\n')
    await page.getByRole('button', { name: 'Publish …' }).click()
    await user.press(page, 'button', /^Publish$/)
    await page.getByText(/^Version 0\.0\.\d+ is published\. No changes\./).waitFor()
    const settings = await env.request('POST', '/v1/runs?wait=PT30S', { workflow: { namespace: 'compliance', name: 'team' } })
    assert.equal(settings.output.partSize, 50000)
  },

  async 'a user sees that another approver has just decided the request'({ env, user, open }) {
    const { id, run } = await env.review()
    const page = await open(`/approvals?run=${run}`, env.carol)
    await user.press(page, 'button', 'Accept the rest')
    await user.write(page, /^Reason/, 'fine')
    assert.equal(await overtaken(page, user, () => env.request('POST', `/v1/approvals/${id}/decisions`, { decision: 'reject', reason: 'Not yet' }, env.carol)), 409)
    await page.getByText(/Rejected: “Not yet”/).waitFor()
    assert.equal(await page.getByRole('status').locator('.lucide-check').count(), 0)
    assert.equal(await page.getByRole('region', { name: 'Details' }).getByRole('link').count(), 2)
  },

  async 'an approval of arguments that have just changed is refused, and the change is shown'({ env, user, open, name }) {
    const id = await payment(env, name)
    const page = await open(`/approvals/${id}`, env.carol)
    await user.press(page, 'button', 'Edit arguments')
    await user.write(page, 'Amount', '41')
    assert.equal(await overtaken(page, user, () => env.request('POST', `/v1/approvals/${id}/decisions`, { decision: 'approve', arguments: { amount: 400 } })), 409)
    await page.getByText('Your decision was not recorded').waitFor()
    assert.deepEqual(await page.locator('del, ins').allInnerTexts(), ['40', '400'])
    await user.press(page, 'button', 'Review new arguments')
    await page.getByText(/changed Amount from 40 to 400/).waitFor()
    await user.press(page, 'button', 'Approve')
    await page.getByText('Your approval is recorded. One more approval is required.').waitFor()
    assert.deepEqual((await env.request('GET', `/v1/approvals/${id}`)).arguments, { amount: 41 })
  },

  async 'a form answers only the request that it showed, and a changed fact stands beside its old value'({ env, user, open, name }) {
    const id = await payment(env, name)
    const approval = await env.request('GET', `/v1/approvals/${id}`)
    const page = await open(`/approvals/${id}`, env.carol)
    await page.getByRole('button', { name: 'Edit arguments' }).waitFor()
    const details = { facts: { shop: { 'order.dollars': 9000 } }, previousFacts: { shop: { 'order.dollars': 150 } } }
    await page.route(`**/v1/approvals/${id}`, (route) => route.fulfill({ json: { ...approval, request: 2, details } }))
    const sent = []
    await page.route('**/decisions', (route) => { sent.push(route.request().postDataJSON().request); return route.fulfill({ status: 409, json: {} }) })
    await user.press(page, 'button', 'Approve')
    await page.getByText('because the call has made a new request').waitFor()
    assert.match((await page.getByRole('region', { name: 'Changed facts' }).locator('del, ins').allInnerTexts()).join(' '), /^150 9.?000$/)
    await user.press(page, 'button', 'Review the new request')
    await Promise.all([page.waitForResponse('**/decisions'), user.press(page, 'button', 'Approve')])
    assert.deepEqual(sent, [1, 2])
    await env.request('POST', `/v1/runs/${approval.run}/cancel`, {})
  },

  async 'a frozen copy says so to an approver'({ env, open }) {
    const page = await open('/approvals', env.carol)
    const banner = page.getByText('This gateway is a frozen copy')
    await page.getByText('Your account').waitFor({ state: 'attached' })
    assert.equal(await banner.count(), 0)
    const me = await env.request('GET', '/v1/me')
    await page.route('**/v1/me', (route) => route.fulfill({ json: { ...me, operator: false, frozenCopy: true } }))
    await page.reload()
    await banner.waitFor()
  },

  async 'the form warns of a request from before a restore'({ env, open, name }) {
    const id = await payment(env, name)
    const approval = await env.request('GET', `/v1/approvals/${id}`)
    const page = await open(`/approvals/${id}`, env.carol)
    const warning = page.getByRole('alert').filter({ hasText: 'The database was restored' })
    await page.getByRole('button', { name: 'Edit arguments' }).waitFor()
    assert.equal(await warning.count(), 0)
    await page.route(`**/v1/approvals/${id}`, (route) => route.fulfill({ json: { ...approval, predatesRestore: true } }))
    await page.reload()
    await warning.waitFor()
    await env.request('POST', `/v1/runs/${approval.run}/cancel`, {})
  },

  async 'a frozen copy is the headline for an operator, and asks for outcomes only after a resume'({ env, open }) {
    const page = await open('/')
    const me = await env.request('GET', '/v1/me')
    const headline = page.getByRole('heading', { name: 'This gateway is a frozen copy' })
    const request = page.getByText('Some calls may have been made before the restore.')
    const items = [{ code: 'database_copy', detail: 'All work is held.', remedy: 'Resume it.', subjects: [], omitted: 0 }]
    let frozenCopy = true
    await page.route('**/v1/me', (route) => route.fulfill({ json: { ...me, frozenCopy, restoredWrites: true } }))
    await page.route('**/v1/unsafe-states', (route) => route.fulfill({ json: { items: frozenCopy ? items : [] } }))
    await page.reload()
    await headline.waitFor()
    assert.equal(await page.getByText('All work is held.').count(), 1)
    assert.equal(await request.count(), 0)
    frozenCopy = false
    await page.reload()
    await request.waitFor()
    assert.equal(await headline.count(), 0)
  },

  async 'the form warns that a corrected retry has dropped an earlier edit'({ env, open, name }) {
    const id = await payment(env, name)
    const approval = await env.request('GET', `/v1/approvals/${id}`)
    const earlierDecisions = [{ by: 'user:bob', decision: 'approve', at: approval.requestedAt, arguments: { amount: 5 } }]
    const page = await open(`/approvals/${id}`, env.carol)
    await page.route(`**/v1/approvals/${id}`, (route) => route.fulfill({ json: { ...approval, details: { earlierDecisions, requestedArguments: { amount: 40 } } } }))
    await page.reload()
    await page.getByText('bob changed Amount from 40 to 5.').waitFor()
    await page.getByText('Amount is now 40, but the earlier approval was for 5.').waitFor()
    await env.request('POST', `/v1/runs/${approval.run}/cancel`, {})
  },

  async 'an approval is delegated, and a standing grant is created for its agent only'({ env, user, open, name }) {
    const id = await payment(env, name)
    const page = await open(`/approvals/${id}`)
    await page.getByRole('blockquote').getByText('Pay 40').waitFor()
    await user.fill(page, 'Approve in advance …', [], 'Create grant')
    await user.fill(page, 'Delegate …', [['User', 'dora']], /^Delegate$/)
    assert.ok((await env.request('GET', '/v1/grants')).items.some(({ tool, agent }) => tool === name && agent === name))
    assert.match(JSON.stringify(await env.request('GET', `/v1/approvals/${id}`)), /user:dora/)
  },
}

/** Approves while another user's decision overtakes the request, and returns the HTTP status. */
async function overtaken(page, user, faster) {
  await page.route('**/decisions', async (route) => { await faster(); await route.continue() }, { times: 1 })
  const [answer] = await Promise.all([page.waitForResponse('**/decisions'), user.press(page, 'button', 'Approve')])
  return answer.status()
}
