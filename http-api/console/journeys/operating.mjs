// Those who run the gateway set its rules, and mend what hangs.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { until } from './world.mjs'

export const operating = {
  async 'a policy shows in shadow what it would change, and is then enforced'({ world, hands, open, name }) {
    const call = (amount) => world.ask('POST', '/v1/tools/echo/call', { arguments: { amount } })
    await call(5)
    const { run } = await call(500)
    await until('the call is listed', async () => (await world.ask('GET', '/v1/runs?hidden=true')).items.some(({ id }) => id === run), 30_000)
    const page = await open('/policies')
    await hands.fill(page, 'New policy …', [[/^Name/, name], [/^Tools/, 'echo'], [/^When/, 'has(arguments.amount) && arguments.amount > 100'], [/^Who is asked/, 'role:boss']], 'Keep it')
    await page.getByText(/would have changed 1 of/).waitFor()
    await page.getByRole('row', { name: /500.*Allowed.*A person is asked/ }).waitFor()
    await hands.fill(page, 'Enforce …', [], 'Enforce it')
    await hands.write(page, 'For whom', 'carol')
    await hands.write(page, 'Which tool', 'echo')
    await hands.write(page, 'With which arguments', '{"amount": 500}')
    await hands.press(page, 'button', 'Tell me')
    await page.getByText(new RegExp(`^policy:${name}/`)).first().waitFor()
    await hands.fill(page, 'Put in shadow …', [], 'Put it in shadow')
  },

  async 'an agent is made, talked to and changed; what it says stays text'({ world, hands, open, name }) {
    const page = await open('/agents')
    const script = [{ tool: 'echo', arguments: {} }, { reply: '<b>Done</b>' }]
    await hands.fill(page, 'New agent …', [[/^Name/, name], [/^Model/, 'scripted/x'], [/^Tools/, 'echo'], [/^Limits/, JSON.stringify({ script })]], 'Keep it')
    await page.goto(`${world.url}/agents/${name}`)
    await hands.write(page, 'Message', 'Go')
    await hands.press(page, 'button', 'Send')
    await page.getByText('<b>Done</b>').waitFor()
    await page.getByRole('link', { name: /^console-/ }).waitFor()
    await hands.fill(page, 'Change …', [[/^Role/, 'Clerk']], 'Keep it')
    const kept = await world.ask('GET', `/v1/agents/${name}`)
    assert.deepEqual([kept.role, kept.script], ['Clerk', script])
  },

  async 'a tool is frozen and thawed, and gets a budget'({ world, hands, open, name }) {
    const page = await open('/limits')
    await hands.fill(page, 'Freeze …', [[/^What/, `tool:${name}`], [/^Reason/, 'A drill']], 'Freeze it')
    await page.getByRole('heading', { name: 'Some of it is frozen' }).waitFor()
    await hands.fill(page, 'Thaw …', [], 'Thaw it')
    await hands.fill(page, 'New budget …', [[/^Name/, name], [/^For what/, `tool:${name}`], [/^Calls/, '7']], 'Set it')
    await page.getByText(/^7 calls in/).waitFor()
    assert.deepEqual((await world.ask('GET', '/v1/freezes')).items, [])
  },

  async 'a role and a key are made, and the audit trail holds'({ world, hands, open, name }) {
    const page = await open('/access')
    await hands.fill(page, 'New role …', [[/^Name/, name], [/^Permissions/, 'run:read in billing']], 'Keep it')
    await hands.fill(page, 'New key …', [[/^For whom/, 'user:erik'], [/^Roles/, name]], 'Make it')
    assert.equal((await world.ask('GET', '/v1/me', undefined, await page.getByText(/^sbk_/).innerText())).principal, 'user:erik')
    await page.goto(`${world.url}/audit`)
    await hands.press(page, 'button', 'Check that nothing was changed')
    await page.getByText(/rows are what was written/).waitFor()
  },

  async 'a call of unknown outcome is settled'({ world, hands, open, name }) {
    const bank = createServer((_, answer) => answer.writeHead(502).end()).listen(0, '127.0.0.1').unref()
    await once(bank, 'listening')
    await world.ask('PUT', `/v1/tools/${name}`, { kind: 'http', description: 'Pays', risk: 'write', config: { method: 'post', url: `http://127.0.0.1:${bank.address().port}/pay` } })
    await world.workflow(name, [`pay: { call: tool, with: { tool: ${name} } }`])
    const { id } = await world.run(name).finally(() => bank.close())
    const page = await open('/')
    await hands.press(page, 'link', 'Settle it')
    await hands.write(page, /^How do you know/, 'It is on the statement')
    await hands.press(page, 'button', 'Yes, it did')
    assert.equal((await world.ended(id)).status, 'completed')
  },
}
