// A company's first day with a real Keycloak, three gateway nodes and a browser. Start it through the script with-keycloak.
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { chmodSync, mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { promisify } from 'node:util'
import { assertAccessibleAtBothWidths } from './accessibility.mjs'
import { browserPath, Environment, launcher, openBrowser, until } from './environment.mjs'
import { CLIENT, ISSUER, startKeycloak, tokenOf } from './keycloak.mjs'
import { startOpenAiStandIn } from './standIns.mjs'

const PORT = 7620
const NODES = [0, 1, 2].map((index) => `http://127.0.0.1:${PORT + index}`)
const PEOPLE = { operator: ['gateway-admins'], developer: ['search-engineers'], lead: ['search-engineers'], accountant: ['billing-staff'] }
const QUESTION = 'Where is order 4711?'
const SETTINGS = `
  signalbox.http.ask-timeout = 20s
  signalbox.runtime.tokens.timeout = 4s
  signalbox.runtime.tokens.issuers = [{
    issuer = "${ISSUER}", tenant = default, audiences = [signalbox], principal.claim = email
    roles { claim = groups, map { "/gateway-admins" = admin } }
    sign-in { client = "${CLIENT.id}", secret = "${CLIENT.secret}", label = "Sign in with Keycloak" }
  }]`

const signalbox = (...words) => promisify(execFile)(launcher, words, { env: { ...process.env, SIGNALBOX_START_TIMEOUT: '600' }, timeout: 900_000 })
const bearer = (credential) => ({ Authorization: `Bearer ${credential}` })
const status = async (url, headers) => (await fetch(`${url}/v1/me`, { headers })).status
const press = (page, role, name) => page.getByRole(role, { name, exact: true }).first().click()

describe('a company with Keycloak', { skip: browserPath ? false : 'Chromium was not found. Install it, or set SIGNALBOX_CHROMIUM to its path.' }, () => {
  const env = new Environment()
  let keycloak, admin, developer, key

  /** Opens the address in a new browser context and signs in at Keycloak, which leads back to that address. */
  async function signIn(person, address) {
    const page = await env.page()
    page.setDefaultTimeout(60_000)
    await page.goto(address)
    await press(page, 'link', 'Sign in with Keycloak')
    await page.locator('#username').fill(person)
    await page.locator('#password').fill(person)
    await page.locator('#kc-login').click()
    await page.waitForURL(address)
    return page
  }

  before(async () => {
    env.folder = mkdtempSync(join(tmpdir(), 'signalbox-keycloak-'))
    chmodSync(env.folder, 0o711)
    env.url = NODES[0]
    writeFileSync(join(env.folder, 'gateway.conf'), SETTINGS)
    keycloak = startKeycloak(env.folder, PEOPLE, NODES)
    await keycloak.ready
    await signalbox('start', '--nodes', '3', '--port', String(PORT), '--data', join(env.folder, 'data'), '--config', join(env.folder, 'gateway.conf'))
    env.admin = readFileSync(join(env.folder, 'data/admin.key'), 'utf8').trim()
    const baseUrl = await startOpenAiStandIn('stand-in-key', ['large'])
    await env.request('PUT', '/v1/secrets/stand-in', { value: 'stand-in-key' })
    await env.request('PUT', '/v1/providers/local', { kind: 'openai', baseUrl, apis: ['chat'], apiKeySecret: 'stand-in', prices: { large: { input: 50, output: 200 } } })
    env.browser = await openBrowser()
  }, { timeout: 1_500_000 })

  after(async () => {
    if (keycloak?.child.exitCode === null) process.kill(-keycloak.child.pid, 'SIGKILL')
    await signalbox('stop', '--data', join(env.folder, 'data')).finally(() => env.close())
  })

  test('an administrator sets up two teams from groups', async () => {
    admin = await signIn('operator', `${NODES[0]}/settings`)
    await press(admin, 'button', 'Turn separation on …')
    await press(admin, 'button', 'Turn on')
    await admin.getByRole('button', { name: 'Turn separation off …' }).waitFor()
    for (const [name, fields] of Object.entries({
      search: { 'SSO groups': 'search-engineers', Leads: 'lead@example.com', Models: 'local/large' },
      billing: { 'SSO groups': 'billing-staff', Models: 'local/large' },
    })) {
      await admin.goto(`${NODES[0]}/teams`)
      await press(admin, 'button', 'New team …')
      await admin.getByRole('dialog').getByLabel(/^Name/).fill(name)
      for (const [label, value] of Object.entries(fields)) {
        await admin.getByRole('dialog').getByRole('combobox', { name: label }).fill(value)
        await admin.keyboard.press('Tab')
      }
      await press(admin, 'button', 'Save')
      await admin.getByRole('heading', { name: `Team ${name}` }).waitFor()
    }
    const me = await env.request('GET', '/v1/me', undefined, await tokenOf('accountant'))
    assert.deepEqual(me.teams, [{ name: 'billing', lead: false }])
  })

  test('a developer signs in and makes a first call within two minutes, with only the console', async (t) => {
    const begun = performance.now()
    developer = await signIn('developer', `${NODES[1]}/`)
    await press(developer, 'link', 'Open the playground')
    await developer.getByLabel('Message', { exact: true }).fill(QUESTION)
    await press(developer, 'button', 'Send')
    await developer.locator('strong', { hasText: 'ships today' }).waitFor()
    const seconds = (performance.now() - begun) / 1000
    t.diagnostic(`The first answer came after ${seconds.toFixed(1)} s.`)
    assert.ok(seconds < 120)
  })

  test('a terminal that waits at one node gets its key from a confirmation at another', async () => {
    const data = join(env.folder, 'laptop')
    const login = signalbox('login', '--url', NODES[2], '--data', data)
    let said = ''
    login.child.stderr.on('data', (text) => { said += text })
    const code = await until('the terminal shows its code', () => /Confirm the code (\S+)/.exec(said)?.[1])
    const page = await signIn('developer', `${NODES[0]}/login?code=${code}`)
    await page.getByText(code, { exact: true }).waitFor()
    await assertAccessibleAtBothWidths(page, 'terminal-login')
    await press(page, 'button', 'Confirm for the team search')
    await page.getByRole('heading', { name: 'Your terminal is signed in' }).waitFor()

    const { stdout, stderr } = await login
    assert.match(stdout, /claude --model local\/large/)
    assert.doesNotMatch(stdout + stderr, /sbk_/)
    assert.equal(statSync(join(data, 'login.json')).mode & 0o777, 0o600)
    key = (await signalbox('login', '--print-key', '--data', data)).stdout.trim()
    await env.request('POST', '/v1/chat/completions', { model: 'local/large', messages: [{ role: 'user', content: QUESTION }] }, key)
    assert.match((await signalbox('calls', '--json', '--data', data)).stdout, /user:developer@example\.com/)
  })

  test("a lead sees the team's spending and no conversation", async () => {
    const lead = await signIn('lead', `${NODES[2]}/teams`)
    await lead.getByRole('table', { name: 'Members' }).getByRole('row', { name: /developer.*\$0\.40/ }).waitFor()
    await press(lead, 'link', 'List calls')
    const call = lead.getByRole('row', { name: /developer/ }).first().getByRole('link').first()
    await call.waitFor()
    assert.equal(await lead.getByText(QUESTION).count(), 0)
    await call.click()
    await lead.getByText(/^The messages are private to/).waitFor()
    assert.equal(await lead.getByText(/4711/).filter({ hasText: /order/ }).count(), 0)
    assert.deepEqual((await env.request('GET', '/v1/model-calls', undefined, await tokenOf('accountant'))).items, [])
  })

  test('signing out at Keycloak ends the console session', async () => {
    const page = await signIn('accountant', `${NODES[1]}/`)
    const own = async () => (await page.request.get(`${NODES[1]}/v1/me`)).status()
    assert.equal(await own(), 200)
    await page.goto(`${ISSUER}/protocol/openid-connect/logout`)
    await page.locator('#kc-logout').click()
    await until('the session has ended', async () => (await own()) === 401, 30_000)
  })

  test('an offboarded person is refused by all three nodes within two seconds', async (t) => {
    const session = (await developer.context().cookies()).find(({ name }) => name.startsWith('signalbox-session')).value
    const token = await tokenOf('developer')
    const attempts = NODES.flatMap((url) => [bearer(token), bearer(key), { Cookie: `signalbox-session-${new URL(url).port}=${session}` }].map((headers) => () => status(url, headers)))
    const statuses = () => Promise.all(attempts.map((attempt) => attempt()))
    await admin.goto(`${NODES[0]}/people?q=developer`)
    await press(admin, 'button', 'Offboard …')
    assert.deepEqual(await statuses(), Array(9).fill(200))

    const offboarded = admin.waitForResponse((it) => it.request().method() === 'DELETE' && it.ok())
    await press(admin, 'button', 'End all access')
    await offboarded
    const begun = performance.now()
    await until('every credential is refused', async () => (await statuses()).every((it) => it === 401), 2000)
    const taken = performance.now() - begun
    t.diagnostic(`All nine attempts were refused after ${Math.round(taken)} ms.`)
    assert.ok(taken < 2000)
    assert.equal(await status(NODES[1], bearer(await tokenOf('developer'))), 401, 'A new token is refused too.')
  })
})
