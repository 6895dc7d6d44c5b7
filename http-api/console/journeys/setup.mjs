// The first ten minutes of an administrator. Set PICTURES=FOLDER to save a screenshot of each stage.
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import OpenAI from 'openai'
import { until } from './environment.mjs'
import { startOpenAiStandIn, startShopStandIn } from './standIns.mjs'

const PROVIDER_KEY = 'stand-in-key-4711'

export async function setUpEmptyGateway(env) {
  const page = await env.page({ permissions: ['clipboard-read', 'clipboard-write'] })
  try {
    await signIn(page, env)
    await connectProvider(page, env)
    const key = await createTeamKey(page, env)
    await makeCalls(page, env, key)
    await readConversation(page)
    await readUsage(page)
    await exhaustTeamBudget(page, env, key)
    await addRoute(page, env)
    await approveImportedTool(page, env)
    await checkNavigation(env, key)
    await undoAndRetakeSafeDefaults(page, env)
    assert.deepEqual(page.errors, [])
  } catch (failure) {
    await picture(page, 'failure')
    throw new Error(`${failure.message}\nPage text: ${(await page.locator('body').innerText()).replace(/\s+/g, ' ').slice(-1_500)}`, { cause: failure })
  } finally {
    await page.context().close()
  }
}

const picture = (page, name) => process.env.PICTURES && page.screenshot({ path: join(process.env.PICTURES, `setup-${name}.png`) })
const press = (page, name) => page.getByRole('button', { name, exact: true }).first().click()
const follow = (page, name) => page.getByRole('link', { name, exact: true }).first().click()
const stepIsDone = (page, title) => page.getByRole('listitem', { name: title }).getByText('Completed').first().waitFor()
const clipboard = (page) => page.evaluate(() => navigator.clipboard.readText())

async function pick(page, label, option) {
  await page.getByRole('combobox', { name: label }).click()
  await page.getByRole('option').getByText(option, { exact: true }).click()
  await page.getByRole('listbox').waitFor({ state: 'hidden' })
}

async function submit(page, name) {
  await press(page, name)
  await page.getByRole('dialog').waitFor({ state: 'hidden' })
}

async function openSetup(page) {
  await follow(page, 'Settings')
  await follow(page, 'Set-up')
}

async function signIn(page, env) {
  await page.goto(env.url)
  await page.getByText('admin.key').waitFor()
  await picture(page, 'signin')
  await page.getByLabel('API key').fill(env.admin)
  await press(page, 'Sign in')
  await page.getByRole('heading', { name: 'Set up Signalbox' }).waitFor()
  await picture(page, 'empty')
}

async function connectProvider(page, env) {
  await press(page, 'Connect a provider …')
  await page.getByLabel(/^Name/).fill('stand-in')
  await page.getByLabel(/^Address/).fill('not an address')
  await page.getByLabel(/^API key/).fill('a-mistyped-key')
  await press(page, 'Add a price')
  await page.getByLabel('Model in row 1').fill('large')
  await page.getByLabel('Input in row 1', { exact: true }).fill('50')
  await page.getByLabel('Output in row 1').fill('200')
  await press(page, 'Save and test')
  await page.getByRole('alert').getByText(/http or https address/).waitFor()
  await page.getByLabel(/^Address/).fill(await startOpenAiStandIn(PROVIDER_KEY, ['large', 'small', 'other']))
  await picture(page, 'provider')
  await submit(page, 'Save and test')
  await page.getByText('The test of stand-in failed.').waitFor()
  await page.getByText('Steps done: 0 of 7').waitFor()
  await press(page, 'Edit stand-in …')
  await page.getByLabel(/^API key/).fill(PROVIDER_KEY)
  await submit(page, 'Save and test')
  await page.getByText(/^stand-in answered in/).waitFor()
  await stepIsDone(page, 'Connect a model')
  const secrets = (await env.request('GET', '/v1/secrets')).items.filter(({ source }) => source === 'api')
  assert.deepEqual(secrets.map(({ name }) => name), ['stand-in-api-key'], 'the failed attempts leave no secret behind')
}

async function createTeamKey(page, env) {
  await press(page, 'New team …')
  await page.getByLabel(/^Name/).fill('support')
  await pick(page, 'Models', 'stand-in/large')
  await pick(page, 'Models', 'stand-in/small')
  await page.getByLabel(/^Team budget/).fill('50')
  await page.getByText(/no price for stand-in\/small\./).waitFor()
  await picture(page, 'team')
  await submit(page, 'Save')
  await stepIsDone(page, 'Create a team')
  assert.deepEqual(await env.request('GET', '/v1/access-settings'), { defaults: '0.7', memberDefault: false, separation: 'teams' })

  await press(page, 'New service key …')
  await page.getByLabel('Application').fill('desk')
  await submit(page, 'Create key')
  await press(page, 'Copy key')
  await page.getByRole('button', { name: 'Copied' }).waitFor()
  await stepIsDone(page, 'Create a key')
  return clipboard(page)
}

const client = (env, apiKey) => new OpenAI({ baseURL: `${env.url}/v1`, apiKey, maxRetries: 0 })
const ask = (openai, model) => openai.chat.completions.create({ model, max_tokens: 500, messages: [{ role: 'user', content: 'Where is order 4711?' }] })

async function makeCalls(page, env, key) {
  await page.getByText('Waiting for the first call').waitFor()
  await picture(page, 'waiting')
  const openai = client(env, key)
  await assert.rejects(ask(openai, 'stand-in/small'), /has no price/)
  await ask(openai, 'stand-in/large')
  await stepIsDone(page, 'Make a first call')

  await press(page, 'Copy the snippet')
  await page.getByRole('tabpanel').getByRole('button', { name: 'Copied' }).waitFor()
  const { stdout } = await promisify(execFile)('sh', ['-c', await clipboard(page)], { timeout: 30_000 })
  assert.match(JSON.parse(stdout).choices[0].message.content, /ships today/)

  await assert.rejects(ask(openai, 'stand-in/other'), { status: 403 })
  await assert.rejects(env.request('GET', '/v1/roles', undefined, key), /403/)
  await page.getByRole('link', { name: 'stand-in/large' }).waitFor()
  await picture(page, 'called')
}

async function readConversation(page) {
  await follow(page, 'stand-in/large')
  await page.locator('strong', { hasText: 'ships today' }).first().waitFor()
  await page.getByText('Where is order 4711?').first().waitFor()
}

async function readUsage(page) {
  await follow(page, 'Usage')
  await page.getByRole('table', { name: 'Usage by team' }).getByRole('row', { name: /^support \$0\.40 5,000 2/ }).waitFor()
  await page.locator('.recharts-bar-rectangle path').first().waitFor()
  await page.getByText('Show the days as a table').click()
  await page.getByRole('table', { name: 'Usage by day' }).getByText(/^\$0\.[24]0/).first().waitFor()
  await picture(page, 'usage')
  const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Export CSV')])
  assert.match(readFileSync(await download.path(), 'utf8'), /^day,team,key,model,calls.*,support,service:support\/desk,stand-in\/large,/s)
  await follow(page, 'support')
  await page.getByText('$49.60 left of $50.00').waitFor()
  await page.getByRole('table', { name: 'Usage by key' }).getByRole('link', { name: '2', exact: true }).click()
  await page.getByRole('table', { name: 'Model calls' }).getByText('support/desk (service)').nth(1).waitFor()
  await follow(page, 'Home')
  await page.getByText('2 calls since midnight UTC').waitFor()
  await picture(page, 'home')
}

/** A second key of the team shares its budget, so lowering the budget stops both keys. */
async function exhaustTeamBudget(page, env, firstKey) {
  await follow(page, 'Teams')
  await follow(page, 'support')
  await press(page, 'New service key …')
  await page.getByLabel('Application').fill('chatbot')
  await submit(page, 'Create key')
  const secondKey = await page.getByText(/^sbk_/).innerText()
  await ask(client(env, secondKey), 'stand-in/large')
  await picture(page, 'access')

  await page.reload()
  await page.getByText('$49.40 left of $50.00').waitFor()
  await press(page, 'Edit …')
  await page.getByLabel(/^Team budget/).fill('0.5')
  await picture(page, 'budget')
  await submit(page, 'Save')
  await page.getByText('Nothing left of $0.50').waitFor()
  for (const key of [firstKey, secondKey]) await assert.rejects(ask(client(env, key), 'stand-in/large'), { status: 429 })
}

async function addRoute(page, env) {
  await follow(page, 'Models')
  await follow(page, 'Routes')
  await press(page, 'New route …')
  await page.getByLabel(/^Name/).fill('chat')
  await pick(page, 'First choice', 'stand-in/large')
  await press(page, 'Add a fallback')
  await pick(page, 'Fallback 1', 'stand-in/small')
  await press(page, 'Move row 2 up')
  await picture(page, 'route')
  await submit(page, 'Save')
  assert.equal((await ask(client(env, env.admin), 'chat')).signalbox.tried[0].model, 'stand-in/small')

  await follow(page, 'Providers')
  await press(page, 'Delete …')
  await page.getByRole('dialog').getByText('model route chat').waitFor()
  await submit(page, 'Cancel')
}

async function approveImportedTool(page, env) {
  const shop = await startShopStandIn()
  await openSetup(page)
  await follow(page, 'Import an OpenAPI document')
  await page.getByLabel('Or download it from a URL').fill(shop.documentUrl)
  await press(page, 'Load')
  await page.getByRole('checkbox', { name: /^refund/ }).check()
  await page.getByRole('button', { name: /^Import \d+ tools?$/ }).click()
  await page.getByRole('link', { name: 'shop.refund' }).waitFor()

  await openSetup(page)
  await stepIsDone(page, 'Add tools')
  await press(page, 'Require an approval …')
  await pick(page, 'Tools', 'shop.refund')
  await submit(page, 'Save')
  await chooseRetention(page, env)
  await page.getByRole('heading', { name: 'Signalbox is set up' }).waitFor()
  await picture(page, 'done')

  await env.request('POST', '/v1/tools/shop.refund/call?wait=PT0S', { arguments: { id: '4711' } })
  await press(page, 'Go to Home')
  await page.getByRole('region', { name: 'Pending approvals' }).getByRole('link').click()
  assert.deepEqual(shop.refunds, [])
  await press(page, 'Approve')
  await until('the shop gets the refund', () => shop.refunds.length > 0, 30_000)
  assert.deepEqual(shop.refunds, ['/orders/4711/refund'])
}

async function chooseRetention(page, env) {
  await press(page, 'Choose a time …')
  await pick(page, 'Retention time', '90 days')
  await picture(page, 'retention')
  await submit(page, 'Save')
  await page.getByText('Model calls are kept for 90 days. No expired call awaits deletion.').waitFor()
  assert.equal((await env.request('GET', '/v1/audit/retention')).modelCalls, 'P90D')
}

async function undoAndRetakeSafeDefaults(page, env) {
  await page.goto(`${env.url}/settings`)
  await press(page, 'Turn the safe defaults off …')
  await submit(page, 'Turn off')
  await env.request('POST', '/v1/keys', { principal: 'user:dave' })
  await press(page, 'Turn the safe defaults on …')
  await page.getByRole('dialog').getByText(/of user:dave$/).waitFor()
  await picture(page, 'defaults')
  await submit(page, 'Turn on')
  assert.equal((await env.request('GET', '/v1/access-settings')).defaults, '0.7')
}

/** Every entry and tab that a restricted user sees must open. */
async function checkNavigation(env, teamKey) {
  const member = (await env.request('POST', '/v1/keys', { principal: 'user:carol', roles: ['member'] })).secret
  for (const key of [teamKey, member]) {
    const page = await env.signedIn(key)
    await page.goto(env.url)
    const entries = page.getByRole('navigation', { name: 'Main' }).getByRole('link')
    await entries.getByText('Usage').waitFor()
    assert.ok(!(await entries.allInnerTexts()).includes('Teams'))
    const paths = new Set(['/', '/account'])
    for (const path of paths) {
      await page.goto(env.url + path)
      assert.doesNotMatch(await page.getByRole('heading', { level: 1, name: /^(?!Loading)/ }).first().innerText(), /denied|failed/, path)
      await entries.getByText('Usage').waitFor()
      for (const next of await page.getByRole('navigation').getByRole('link').evaluateAll((all) => all.map(({ pathname }) => pathname))) paths.add(next)
    }
    await page.context().close()
  }
}
