// The first ten minutes of an administrator. Set PICTURES=FOLDER to save a screenshot of each stage.
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import OpenAI from 'openai'
import { startOpenAiStandIn } from './standIns.mjs'

const PROVIDER_KEY = 'stand-in-key-4711'

export async function setUpEmptyGateway(env) {
  const page = await env.page({ permissions: ['clipboard-read', 'clipboard-write'] })
  try {
    await signIn(page, env)
    await connectProvider(page, env)
    const key = await createTeamKey(page, env)
    await makeCalls(page, env, key)
    await readUsage(page)
    await exhaustTeamBudget(page, env, key)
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
  await page.getByRole('option', { name: option, exact: true }).click()
  await page.getByRole('listbox').waitFor({ state: 'hidden' })
}

async function submit(page, name) {
  await press(page, name)
  await page.getByRole('dialog').waitFor({ state: 'hidden' })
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
  await page.getByLabel(/^API key/).fill(PROVIDER_KEY)
  await press(page, 'Add a price')
  await page.getByLabel('Model in row 1').fill('large')
  await page.getByLabel('Input in row 1', { exact: true }).fill('50')
  await page.getByLabel('Output in row 1').fill('200')
  await press(page, 'Save and test')
  await page.getByRole('alert').getByText(/http or https address/).waitFor()
  await page.getByLabel(/^Address/).fill(await startOpenAiStandIn(PROVIDER_KEY, ['large', 'small', 'other']))
  await picture(page, 'provider')
  await submit(page, 'Save and test')
  await page.getByText(/^stand-in answered in/).waitFor()
  await stepIsDone(page, 'Connect a model')
  const secrets = (await env.request('GET', '/v1/secrets')).items.filter(({ source }) => source === 'api')
  assert.deepEqual(secrets.map(({ name }) => name), ['stand-in-api-key'], 'the refused attempt leaves no secret behind')
}

async function createTeamKey(page, env) {
  await press(page, 'New key for a team …')
  await page.getByRole('combobox', { name: 'Team' }).fill('support')
  await page.keyboard.press('Tab')
  await pick(page, 'Models', 'stand-in/large')
  await pick(page, 'Models', 'stand-in/small')
  await page.getByText(/no price for stand-in\/small\./).waitFor()
  await page.getByLabel(/^Budget/).fill('50')
  await picture(page, 'key')

  await page.route('**/v1/budgets/team-support', (route) => route.abort(), { times: 1 })
  await press(page, 'Create key')
  await page.getByRole('dialog').getByRole('alert').waitFor()
  assert.deepEqual((await env.request('GET', '/v1/keys')).items, [], 'no key is created without its budget')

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
  await ask(openai, 'stand-in/small')
  await stepIsDone(page, 'Make a first call')

  await press(page, 'Copy the snippet')
  await page.getByRole('tabpanel').getByRole('button', { name: 'Copied' }).waitFor()
  const { stdout } = await promisify(execFile)('sh', ['-c', await clipboard(page)], { timeout: 30_000 })
  assert.match(JSON.parse(stdout).choices[0].message.content, /ships today/)

  await assert.rejects(ask(openai, 'stand-in/other'), { status: 403 })
  await assert.rejects(env.request('GET', '/v1/runs', undefined, key), /403/)
  await ask(openai, 'stand-in/large')
  await page.getByRole('link', { name: 'stand-in/large' }).waitFor()
  await picture(page, 'called')
}

async function readUsage(page) {
  await follow(page, 'Usage')
  await page.getByRole('table', { name: 'Usage by team' }).getByRole('row', { name: /^support \$0\.40 and 1 call without a price 7,500 3/ }).waitFor()
  await page.locator('.recharts-bar-rectangle path').first().waitFor()
  await page.getByText('$49.60 left of $50.00').waitFor()
  await page.getByText('Show the days as a table').click()
  await page.getByRole('table', { name: 'Usage by day' }).getByText(/^\$0\.[24]0/).first().waitFor()
  await picture(page, 'usage')
  const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Export CSV')])
  assert.match(readFileSync(await download.path(), 'utf8'), /^day,team,key,model,calls.*,support,service:support,stand-in\/large,/s)
  await follow(page, 'Home')
  await page.getByText('3 calls since midnight UTC, 1 without a price').waitFor()
  await picture(page, 'home')
}

/** A second key of the team shares its budget, so lowering the budget stops both keys. */
async function exhaustTeamBudget(page, env, firstKey) {
  await follow(page, 'Keys and roles')
  await press(page, 'New key for a team …')
  await pick(page, 'Team', 'support')
  await page.getByLabel(/^Key name/).fill('chatbot')
  await pick(page, 'Models', 'stand-in/large')
  await page.getByText(/shares the team's budget “team-support”: \$50\.00 per month/).waitFor()
  await submit(page, 'Create key')
  const secondKey = await page.getByText(/^sbk_/).innerText()
  await ask(client(env, secondKey), 'stand-in/large')
  await picture(page, 'access')

  await follow(page, 'Limits')
  await page.getByText('$49.40 left of $50.00').waitFor()
  await press(page, 'Edit …')
  await page.getByLabel(/^US dollars/).fill('0.5')
  await picture(page, 'budget')
  await submit(page, 'Save')
  await page.getByText('Nothing left of $0.50').waitFor()
  for (const key of [firstKey, secondKey]) await assert.rejects(ask(client(env, key), 'stand-in/large'), { status: 429 })
}
