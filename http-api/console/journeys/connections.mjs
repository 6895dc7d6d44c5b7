// The journey of a connection: a run waits, its owner consents on another site, and an approver sees the account.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { assertAccessibleAtBothWidths } from './accessibility.mjs'

/** Starts an issuer and a tool. It records the credential of each call of the tool. */
async function startService() {
  const calls = []
  const server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url, 'http://localhost')
    if (pathname === '/authorize') {
      response.writeHead(200, { 'Content-Type': 'text/html' }).end(`<a href="${searchParams.get('redirect_uri')}?code=1&state=${searchParams.get('state')}">Allow</a>`)
      return
    }
    if (pathname === '/issues') calls.push(request.headers.authorization)
    response.writeHead(200, { 'Content-Type': 'application/json' }).end(JSON.stringify(pathname === '/token' ? { access_token: 'consented', token_type: 'Bearer' } : {}))
  }).listen(0, '127.0.0.1').unref()
  await once(server, 'listening')
  return { calls, url: `http://127.0.0.1:${server.address().port}` }
}

export const connectionJourneys = {
  async 'a run waits until its owner consents, its approval names the account, and the connection is lent and ended'({ env, user, open, name }) {
    const { calls, url } = await startService()
    // Under this host name the issuer is another site, so the browser returns without the session's cookie.
    const oauth = { method: 'oauth', issuer: url, scopes: ['issues'], client: { use: name }, authorizationUrl: `${url.replace('127.0.0.1', 'localhost')}/authorize`, tokenUrl: `${url}/token` }
    await env.request('PUT', `/v1/secrets/${name}`, { value: '{"id": "signalbox"}' })
    await env.request('PUT', `/v1/tools/${name}`, { kind: 'http', description: 'Files an issue', risk: 'write', approvers: ['role:admin'], config: { method: 'post', url: `${url}/issues`, authentication: { user: oauth } } })
    await env.request('PUT', `/v1/agents/${name}`, { model: 'scripted/demo', tools: [name], script: [{ reply: 'Done.' }] })
    await env.workflow(name, [`fileIssue: { call: tool, with: { tool: ${name}, arguments: { title: Broken build } } }`])
    const key = (await env.request('POST', '/v1/keys', { principal: 'user:nora', roles: ['member'] })).secret
    const run = await env.request('POST', '/v1/runs?wait=PT30S', { workflow: { namespace: 'default', name } }, key)

    const admin = await open(/\/connect\/\S+/.exec(run.waitingFor[0].what)[0])
    await admin.getByText('This link is for another person').waitFor()

    const page = await open('/', key)
    await page.getByRole('link', { name: 'Some of your runs' }).waitFor()
    await assertAccessibleAtBothWidths(page, 'connection-home')
    await page.goto(`${env.url}/runs/${run.id}`)
    await page.getByRole('heading', { name: `Waiting for nora to connect ${name}` }).waitFor()
    await assertAccessibleAtBothWidths(page, 'connection-wait')
    await user.press(page, 'link', `Connect ${name}`)
    await page.getByRole('link', { name: 'Connect', exact: true }).click()
    await user.press(page, 'link', 'Allow')
    await page.getByText(`You have connected ${name}.`).waitFor()

    await admin.goto(`${env.url}/runs/${run.id}`)
    await user.press(admin, 'link', 'Review request')
    await admin.getByText(/The call is sent as .* connected by nora/i).first().waitFor()
    await assertAccessibleAtBothWidths(admin, 'connection-approval')
    await env.request('POST', `/v1${new URL(admin.url()).pathname}/decisions`, { decision: 'approve' })
    assert.equal((await env.ended(run.id)).status, 'completed')
    assert.deepEqual(calls, ['Bearer consented'])

    await user.press(page, 'button', 'Lend …')
    for (const label of ['Agent', 'Tools']) {
      await page.getByRole('dialog').getByRole('combobox', { name: label }).fill(name)
      await page.keyboard.press('Tab')
    }
    await assertAccessibleAtBothWidths(page, 'connection-loan')
    await page.getByRole('dialog').getByRole('button', { name: 'Lend', exact: true }).click()
    await page.getByRole('button', { name: 'End …', exact: true }).waitFor()
    await assertAccessibleAtBothWidths(page, 'connections')
    await user.fill(page, 'Disconnect …', [], /^Disconnect$/)
    await page.getByText('Not connected').waitFor()
  },

  async 'an administrator adds a server that takes personal tokens, and makes the first connection'({ env, user, open, name }) {
    const page = await open('/tools/-mcp')
    await user.write(page, /^Name/, name)
    await user.write(page, /^URL/, `${(await startService()).url}/mcp`)
    await user.choose(page, 'Authentication', 'Each person’s own account')
    await assertAccessibleAtBothWidths(page, 'connection-server')
    await user.choose(page, 'Method', 'Each person stores a personal token')
    await user.press(page, 'button', 'Add server')
    await user.fill(page, 'Add token …', [[/^Token/, 'a-personal-token']], 'Save token')
    await page.getByRole('button', { name: 'Replace token …' }).waitFor()
    await env.request('DELETE', `/v1/mcp-servers/${name}`)
  },
}
