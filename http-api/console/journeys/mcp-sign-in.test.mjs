// Real MCP clients sign in through Keycloak and call a FastMCP server that demands OAuth. Start it through the script with-mcp-clients.
import assert from 'node:assert/strict'
import { execFile, execFileSync } from 'node:child_process'
import { chmodSync, existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { promisify } from 'node:util'
import { assertAccessibleAtBothWidths } from './accessibility.mjs'
import { browserPath, Environment, openBrowser, until } from './environment.mjs'
import { CLIENT, ISSUER, startKeycloak } from './keycloak.mjs'
import { startToolCallingStandIn } from './standIns.mjs'

const PROGRAMS = join(import.meta.dirname, '../../../e2e/src/test/mcp-sign-in')
const PYTHON = join(import.meta.dirname, '../../../target/python/mcp-sign-in/bin/python')
const CLAUDE = join(PROGRAMS, `node_modules/@anthropic-ai/claude-code-linux-${process.arch}/claude`)
const GATEWAY = 'http://127.0.0.1:7620'
const MCP = `${GATEWAY}/mcp`
const TRACKER = 'http://localhost:7690/mcp'
const DOCUMENT = 'https://localhost:7691/client.json'
const TOOL = 'tracker_whoami'
const PEOPLE = { operator: ['gateway-admins'], ann: ['staff'], bob: ['staff'] }
const settings = (certificate) => `
  signalbox.http.ask-timeout = 20s
  signalbox.outbound.ca-file = "${certificate}"
  signalbox.runtime.tokens.timeout = 12s
  signalbox.runtime.tokens.issuers = [{
    issuer = "${ISSUER}", tenant = default, audiences = [signalbox], principal.claim = email
    roles { claim = groups, map { "/gateway-admins" = admin, "/staff" = member } }
    sign-in { client = "${CLIENT.id}", secret = "${CLIENT.secret}", label = "Sign in with Keycloak" }
  }]`

const port = (url) => new URL(url).port
const press = (page, role, name) => page.getByRole(role, { name, exact: true }).first().click()

describe('MCP clients with only the URL', { skip: browserPath ? false : 'Chromium was not found. Install it, or set SIGNALBOX_CHROMIUM to its path.' }, () => {
  const env = new Environment()
  const children = []
  const pages = {}
  let keycloak

  /** Returns an empty home folder's way to run programs, and to see the address that they open in a browser. */
  function newComputer(variables) {
    const HOME = mkdtempSync(join(env.folder, 'home-'))
    const BROWSER = join(HOME, 'browser')
    writeFileSync(BROWSER, '#!/bin/sh\ncd && printf %s "$1" > opening && mv opening opened\n', { mode: 0o755 })
    return {
      opened: () => until('the client opens a browser', () => existsSync(join(HOME, 'opened')) && readFileSync(join(HOME, 'opened'), 'utf8')),
      run(command, ...words) {
        const running = promisify(execFile)(command, words, { cwd: HOME, env: { PATH: process.env.PATH, HOME, BROWSER, ...variables }, timeout: 900_000 })
        children.push(running.child)
        return running.then(({ stdout }) => stdout, (failure) => assert.fail(failure.message + failure.stdout))
      },
    }
  }

  /** Opens the address in the person's browser, and signs in at Keycloak the first time. */
  async function visit(person, address) {
    const isNew = !pages[person]
    const page = pages[person] ??= await env.page()
    page.setDefaultTimeout(90_000)
    await page.goto(address)
    if (isNew) {
      await press(page, 'link', 'Sign in with Keycloak')
      await page.locator('#username').fill(person)
      await page.locator('#password').fill(person)
      await page.locator('#kc-login').click()
      await page.waitForURL((url) => url.origin === GATEWAY)
    }
    return page
  }

  /** Runs a client, allows it in the person's browser, and returns its output. */
  async function signIn(person, command, computer = newComputer()) {
    const allow = async () => press(await visit(person, await computer.opened()), 'button', 'Allow')
    return (await Promise.all([computer.run(...command), allow()]))[0]
  }

  async function connectTracker(person, link) {
    const page = await visit(person, link)
    await page.getByLabel('Account', { exact: true }).fill(`${person}-at-tracker`)
    await press(page, 'button', 'Log in')
    await page.waitForURL(/connected=tracker/)
  }

  before(async () => {
    env.folder = mkdtempSync(join(tmpdir(), 'signalbox-mcp-sign-in-'))
    chmodSync(env.folder, 0o711)
    const [key, cert, config, data] = ['key.pem', 'cert.pem', 'gateway.conf', 'data'].map((name) => join(env.folder, name))
    execFileSync('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=localhost', '-addext', 'subjectAltName=DNS:localhost', '-keyout', key, '-out', cert], { stdio: 'pipe' })
    const metadata = JSON.stringify({ client_id: DOCUMENT, client_name: 'Published client', redirect_uris: ['http://127.0.0.1/callback'] })
    createServer({ key: readFileSync(key), cert: readFileSync(cert) }, (_, response) => response.end(metadata)).listen(port(DOCUMENT), '127.0.0.1').unref()
    writeFileSync(config, settings(cert))

    keycloak = startKeycloak(env.folder, PEOPLE, [GATEWAY])
    const tracker = newComputer({ FASTMCP_CHECK_FOR_UPDATES: 'off' }).run(PYTHON, join(PROGRAMS, 'tracker.py'), port(TRACKER))
    env.server = (await env.launch('server', 'ready ', {}, 'start', '--foreground', '--port', port(GATEWAY), '--data', data, '--config', config)).child
    env.url = GATEWAY
    env.admin = readFileSync(join(data, 'admin.key'), 'utf8').trim()
    await Promise.race([tracker, until('the tracker demands OAuth', () => fetch(TRACKER, { method: 'POST' }).then((it) => it.status === 401, () => false))])
    await keycloak.ready
    env.browser = await openBrowser()

    await env.request('PUT', '/v1/mcp-servers/tracker', { transport: 'http', url: TRACKER, authentication: { user: { method: 'oauth' } } })
    await visit('operator', GATEWAY)
    await connectTracker('operator', `${GATEWAY}/connect/tracker`)
    await until('the tool is listed', () => env.request('GET', '/v1/tools/tracker.whoami').catch(() => false))
  }, { timeout: 1_500_000 })

  after(async () => {
    for (const child of children) child.kill()
    if (keycloak?.child.exitCode === null) process.kill(-keycloak.child.pid, 'SIGKILL')
    await env.close()
  })

  test("each person's first call returns the link with which they connect their account", async () => {
    for (const person of ['ann', 'bob']) {
      const output = await signIn(person, ['node', join(PROGRAMS, 'client.mjs'), MCP, TOOL])
      await connectTracker(person, /http\S+\/connect\/tracker\S*\w/.exec(output)?.[0] ?? assert.fail(output))
    }
  })

  for (const [name, person, program, script, ...words] of [
    ['the Python SDK', 'ann', PYTHON, 'client.py', MCP, TOOL],
    ['the TypeScript SDK', 'bob', 'node', 'client.mjs', MCP, TOOL],
    ['mcp-remote', 'ann', 'node', 'remote.mjs', MCP, TOOL],
    ["a client of one server's endpoint", 'bob', PYTHON, 'client.py', `${MCP}/tracker`, 'whoami'],
    ['a client with a metadata document', 'ann', 'node', 'client.mjs', MCP, TOOL, DOCUMENT],
  ]) {
    test(`${name} arrives as ${person}`, async () => {
      assert.match(await signIn(person, [program, join(PROGRAMS, script), ...words]), new RegExp(`The account is ${person}-at-tracker`))
    })
  }

  test('Claude Code arrives as bob, until he signs it out', async () => {
    const tool = `mcp__signalbox__${TOOL}`
    const computer = newComputer({ ANTHROPIC_BASE_URL: await startToolCallingStandIn(tool), ANTHROPIC_API_KEY: 'stand-in', CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC: '1' })
    await computer.run(CLAUDE, 'mcp', 'add', '--transport', 'http', 'signalbox', MCP)
    // The login needs a terminal.
    await signIn('bob', ['script', '-qec', `'${CLAUDE}' mcp login signalbox`, '/dev/null'], computer)
    assert.match(await computer.run(CLAUDE, '-p', 'Who am I?', '--allowedTools', tool), /The account is bob-at-tracker/)

    for (const action of ['run.start', 'tool.call']) {
      await until(`${action} names the client`, async () => JSON.stringify(await env.request('GET', `/v1/audit?action=${action}`)).includes('"client":"Claude Code'))
    }

    const page = await visit('bob', `${GATEWAY}/account`)
    const row = page.getByRole('row', { name: /Claude Code/, includeHidden: true })
    await press(row, 'button', 'Sign out …')
    await press(page, 'button', 'Sign client out')
    await row.waitFor({ state: 'detached' })
    assert.match(await computer.run(CLAUDE, 'mcp', 'list'), /Needs authentication/)
  })

  test('the consent page names the client and its address, and can deny it', async () => {
    const query = new URLSearchParams({ response_type: 'code', client_id: DOCUMENT, redirect_uri: `${GATEWAY}/callback`, state: '1e3', code_challenge: 'x'.repeat(43), code_challenge_method: 'S256' })
    const page = await visit('ann', `${GATEWAY}/oauth/authorize?${query}`)
    await page.getByText('Published client asks to act as user:ann@example.com').waitFor()
    await page.getByText('a program on this computer, at 127.0.0.1').waitFor()
    await assertAccessibleAtBothWidths(page, 'client-consent')
    const callback = page.waitForRequest(/\/callback\?/)
    await press(page, 'button', 'Deny')
    assert.deepEqual(Object.fromEntries(new URL((await callback).url()).searchParams), { error: 'access_denied', state: '1e3', iss: GATEWAY })
  })
})
