// Takes the pictures of the documentation. With PICTURES=FOLDER, it also checks the company's pages with axe, and saves them in both themes and widths.
import { join } from 'node:path'
import { assertAccessibleAtBothWidths } from './accessibility.mjs'
import { addEarlierDays, createCompany, QUESTION } from './company.mjs'
import { crewPages } from './crews.mjs'
import { Environment, until } from './environment.mjs'
import { runLongCrew } from './longCrew.mjs'
import { steered, still } from './pages.mjs'
import { defineRefunds } from './refundRequests.mjs'
import { startRefundShop } from './refundShop.mjs'
import { bills } from './runs.mjs'

const folder = process.argv[2]
const REVIEW = '/workflows/compliance/pull-request-review'

/** Opens a page, lets `prepare` bring it into its state, and saves it. Without a name, the page is only checked. */
async function take(env, key, path, name, prepare, check = false) {
  const page = await env.signedIn(key)
  await page.goto(env.url + path)
  await page.getByRole('heading', { level: 1, name: /^(?!Loading)/ }).first().waitFor()
  await prepare?.(page)
  await page.getByText(/^Loading …$/).first().waitFor({ state: 'hidden' })
  await page.evaluate(still)
  await page.mouse.move(0, 0)
  if (name) await page.screenshot({ path: join(folder, `${name}.png`) })
  if (check) await assertAccessibleAtBothWidths(page, name ?? path.slice(1)).catch((fault) => { console.error(fault.message); process.exitCode = 1 })
  if (page.errors.length > 0) throw new Error(`${path}: ${page.errors.join(' ')}`)
  await page.context().close()
}

async function takeRuns(env) {
  const first = await env.review()
  await env.request('POST', `/v1/approvals/${first.id}/decisions`, { decision: 'approve', reason: 'The export is covered by the contract.' }, env.carol)
  await env.ended(first.run)
  const { run } = await env.review()
  const payment = await steered(env)
  const { bad } = await bills(env, 'bill')
  const crews = await crewPages(env)
  const shop = await startRefundShop(env, 'shop')
  await shop.runAgent('refund-4711', 4711)
  const replay = await shop.runAgent('refund-4711-replay', 4711, { replay: 'refund-4711' }, 'You handle refunds for a shop. Round up.')
  await take(env, env.admin, `/approvals/${payment}`, 'approval', (page) => page.locator('[data-doubt]').first().waitFor())
  await take(env, env.admin, `/runs/${run}`, 'run', async (page) => {
    await page.getByRole('heading', { name: 'Decide' }).waitFor()
    await page.getByText('The run has not reached this step.').waitFor({ state: 'hidden' })
  })
  await take(env, env.admin, `/runs/${bad.id}/compare`, 'compare')
  await take(env, env.admin, REVIEW, 'workflow', (page) => page.locator('[data-step]').nth(1).click())
  await take(env, env.admin, `${REVIEW}?side=try`, 'try', async (page) => {
    await page.getByRole('button', { name: 'Use results from a real run' }).click()
    await page.getByText('Test completed').waitFor()
  })
  await take(env, env.admin, crews.crew, 'crew', (page) => page.getByLabel('Process').waitFor())
  await take(env, env.admin, `/runs/${replay.id}/comparison`, 'replay', (page) => page.getByText('First divergence').first().waitFor())
  await shop.runAgent('refund-4712', 4712)
  const reworded = await shop.runAgent('refund-4712-replay', 4712, { replay: 'refund-4712' }, 'You handle refunds for a shop. Round up.')
  await take(env, env.admin, `/runs/${reworded.id}/comparison`, 'texts', (page) => page.getByRole('button', { name: 'Ask a judge …' }).waitFor())
}

async function takeConversation(env) {
  const { id } = await runLongCrew(env, 'late-deliveries')
  await take(env, env.admin, `/runs/${id}`, 'conversation', (page) => page.getByText('Cost by member').first().waitFor())
}

async function takeInbox(env) {
  const refund = await defineRefunds(env)
  await refund(4710, { isUrgent: true })
  const { id } = await env.review()
  for (let order = 4711; order < 4733; order++) await refund(order)
  await take(env, env.carol, `/approvals/${id}`, 'inbox', async (page) => {
    await page.setViewportSize({ width: 1440, height: 1120 })
    await page.getByText('Waiting (24)').waitFor()
    await page.getByRole('radio', { name: 'Accept' }).last().check()
    await page.evaluate(() => scrollTo(0, 0))
  })
}

async function takeCompany(env) {
  const show = (key, path, name, prepare) => take(env, key, path, name, prepare, !!process.env.PICTURES)
  const keys = await createCompany(env)
  await env.request('PUT', '/v1/access-settings', { separation: 'teams' })
  await until('the calls are counted', async () => (await env.request('GET', '/v1/usage?by=key&team=search')).items.length === 8)
  await show(env.admin, '/', 'home', (page) => page.getByText('Recent model calls').waitFor())
  const developer = keys.get('user:dev1@example.com')
  await show(developer, '/playground?model=anthropic/claude-sonnet-4-5', 'playground', async (page) => {
    await page.getByLabel('Message').fill(QUESTION)
    await page.getByRole('button', { name: 'Send' }).click()
    await page.getByRole('link', { name: 'Open the call' }).waitFor()
  })
  await show(developer, '/', 'developer-home', (page) => page.getByText(/left of/).first().waitFor())
  await show(keys.get('user:lead1@example.com'), '/teams/search', 'team', (page) => page.getByText(/left of/).first().waitFor())
  await show(env.admin, '/calls', 'calls', (page) => page.getByRole('table').waitFor())
  addEarlierDays(env)
  await show(env.admin, '/teams', 'teams')
  await show(env.admin, '/usage', 'usage', (page) => page.locator('.recharts-bar-rectangle path').first().waitFor())
  if (!process.env.PICTURES) return
  for (const path of ['/people', '/access', '/limits', '/settings', '/tools']) await show(env.admin, path)
  for (const path of ['/account', '/models', '/more']) await show(developer, path)
}

// A provider's key in the environment would connect the real provider.
for (const name of Object.keys(process.env)) if (/^(OPENAI|ANTHROPIC)_/.test(name)) delete process.env[name]
// The conversation and the inbox have a gateway of their own, so that their calls and requests are in no other picture.
for (const parts of [[takeConversation, takeInbox], [takeRuns, takeCompany]]) {
  const env = await Environment.open()
  try {
    for (const part of parts) await part(env)
  } finally {
    await env.close()
  }
}
