// Journeys for administrators: policies, agents, limits, access and unknown outcomes.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { until } from './environment.mjs'

export const administrationJourneys = {
  async 'a policy shows in shadow mode what it would change, and is then enforced'({ env, user, open, name }) {
    const call = (amount) => env.request('POST', '/v1/tools/echo/call', { arguments: { amount } })
    await call(5)
    const { run } = await call(500)
    await until('the call is listed', async () => (await env.request('GET', '/v1/runs?hidden=true')).items.some(({ id }) => id === run), 30_000)
    const page = await open('/policies')
    await user.fill(page, 'New policy …', [[/^Name/, name], [/^Tools/, 'echo'], [/^When/, 'has(arguments.amount) && arguments.amount > 100'], [/^Approvers/, 'role:boss']], 'Save')
    await page.getByText(/would have changed 1 of/).waitFor()
    await page.getByRole('row', { name: /500.*Allowed.*Requires approval/ }).waitFor()
    await user.fill(page, 'Enforce …', [], /^Enforce$/)
    await user.write(page, 'Principal', 'carol')
    await user.write(page, 'Tool name', 'echo')
    await user.write(page, 'Arguments (JSON)', '{"amount": 500}')
    await user.press(page, 'button', 'Simulate')
    await page.getByText(new RegExp(`^[Tt]he rule .* of the policy ${name}$`)).first().waitFor()
    await user.fill(page, 'Switch to shadow mode …', [], 'Stop enforcing')
  },

  async 'an agent is created, messaged and edited, and its reply is rendered as plain text'({ env, user, open, name }) {
    const page = await open('/agents')
    const script = [{ tool: 'echo', arguments: {} }, { reply: '<b>Done</b>' }]
    await user.fill(page, 'New agent …', [[/^Name/, name], [/^Model\s*$/, 'scripted/x'], [/^Tools\s*optional/, 'echo'], [/^Script/, JSON.stringify(script)]], 'Save')
    await page.goto(`${env.url}/agents/${name}`)
    await user.write(page, 'Message', 'Go')
    await user.press(page, 'button', 'Send')
    await page.getByText('<b>Done</b>').waitFor()
    await page.getByRole('link', { name: /^console-/ }).waitFor()
    await user.fill(page, 'Edit …', [[/^Role/, 'Clerk']], 'Save')
    const kept = await env.request('GET', `/v1/agents/${name}`)
    assert.deepEqual([kept.role, kept.script], ['Clerk', script])
    await user.press(page, 'link', 'Versions')
    await page.getByRole('region', { name: 'Changes' }).getByText('role: Clerk').waitFor()
    await user.press(page, 'link', /^Version 1/)
    await user.fill(page, 'Roll back …', [], /^Roll back$/)
    assert.equal((await env.request('GET', `/v1/agents/${name}`)).role, '')
  },

  async 'a tool is frozen and unfrozen, and gets a budget'({ env, user, open, name }) {
    const page = await open('/limits')
    await user.fill(page, 'Freeze …', [[/^Scope/, `tool:${name}`], [/^Reason/, 'A drill']], /^Freeze$/)
    await page.getByRole('heading', { name: 'Some calls are frozen' }).waitFor()
    await user.fill(page, 'Unfreeze …', [], /^Unfreeze$/)
    await user.fill(page, 'New budget …', [[/^Name/, name], [/^Scope/, `tool:${name}`], [/^Calls/, '7']], 'Save')
    await page.getByText(/^7 calls per month/).waitFor()
    await user.fill(page, 'Correct …', [[/^Calls/, '2'], [/^Reason/, 'Made elsewhere']], 'Save')
    await page.getByText('5 calls left of 7 calls').waitFor()
    assert.deepEqual((await env.request('GET', `/v1/budgets/${name}`)).scope, { tool: name })
    assert.deepEqual((await env.request('GET', '/v1/freezes')).items, [])
  },

  async 'a role and a key are created, and the audit log passes verification'({ env, user, open, name }) {
    const page = await open('/roles')
    await user.fill(page, 'New role …', [[/^Name/, name], [/^Permissions/, 'run:read in billing']], 'Save')
    await user.press(page, 'link', 'Keys')
    await user.fill(page, 'New key …', [[/^Name/, 'erik'], [/^Roles/, name]], 'Create key')
    const { principal, permissions } = await env.request('GET', '/v1/me', undefined, await page.getByText(/^sbk_/).innerText())
    assert.equal(principal, 'user:erik')
    assert.deepEqual(permissions, [{ namespace: '*', permission: 'mcp:*' }, { namespace: 'billing', permission: 'run:read' }])
    await page.goto(`${env.url}/audit`)
    await user.press(page, 'button', 'Verify integrity')
    await page.getByText(/rows are intact/).waitFor()
    await page.goto(`${env.url}/audit?target=/v1/roles/${name}`)
    await page.getByText('Changes', { exact: true }).click()
    await page.getByText(`name is now ${name}`).waitFor()
    const [file] = await Promise.all([page.waitForEvent('download'), user.press(page, 'button', 'Export these entries')])
    assert.equal(JSON.parse(readFileSync(await file.path(), 'utf8')).action, 'roles.put')
    await page.getByLabel('Until').fill('2020-01-01')
    await user.press(page, 'button', 'Search')
    await page.getByText('No matching entries.').waitFor()
  },

  async 'a call of unknown outcome is resolved'({ env, user, open, name }) {
    const bank = createServer((_, answer) => answer.writeHead(502).end()).listen(0, '127.0.0.1').unref()
    await once(bank, 'listening')
    await env.request('PUT', `/v1/tools/${name}`, { kind: 'http', description: 'Pays', risk: 'write', config: { method: 'post', url: `http://127.0.0.1:${bank.address().port}/pay` } })
    await env.workflow(name, [`pay: { call: tool, with: { tool: ${name} } }`])
    const { id } = await env.run(name).finally(() => bank.close())
    const page = await open('/')
    await user.press(page, 'link', 'Resolve')
    // After a restore, the other system knows the call by another key than its ID.
    const run = await env.request('GET', `/v1/runs/${id}`)
    await page.route(`**/v1/runs/${id}`, (route) => route.fulfill({ json: { ...run, waitingFor: [{ ...run.waitingFor[0], idempotencyKey: 'before-7' }] } }))
    await page.reload()
    await page.getByText('The idempotency key of the call is before-7').waitFor()
    await page.route(`**/v1/runs/${id}`, (route) => route.fulfill({ json: { ...run, waitingFor: [{ ...run.waitingFor[0], keyUnknown: true }] } }))
    await page.reload()
    await page.getByText('Look for it in the target system by its arguments').waitFor()
    assert.equal(await page.getByText('The idempotency key of the call').count(), 0)
    await page.unrouteAll()
    await user.write(page, /^Reason/, 'It is on the statement')
    await user.press(page, 'button', 'Mark as succeeded')
    assert.equal((await env.ended(id)).status, 'completed')
  },
}
