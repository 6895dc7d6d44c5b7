// Journeys that find, follow and diagnose runs.
import assert from 'node:assert/strict'
import { until } from './environment.mjs'

const BILL = ["lookUp: { call: tool, with: { tool: echo, arguments: { customer: '${ .customer }' } } }", "sumUp: { set: { total: '${ .customer.balance | tonumber }' } }"]

/** Creates one successful billing run and then one that fails. */
export async function bills(env, name) {
  await env.workflow(name, BILL)
  const good = await env.run(name, { customer: { name: 'Ada', balance: '40' } }, { customer: 'Ada' })
  const bad = await env.run(name, { customer: { name: 'Bo' } }, { customer: 'Bo' })
  await until('both are listed', async () => (await env.request('GET', `/v1/runs?workflow=${name}&status=faulted`)).items.length)
  return { good, bad }
}

/** Only the long tier runs these, because starting the gateway again takes longer than five other journeys. */
export const crashJourneys = {
  async 'the run page recovers from a server crash and shows the end of the run'({ env, user, open }) {
    const { id } = await env.review()
    const page = await open(`/approvals/${id}`, env.carol)
    await user.press(page, 'link', 'View run')
    await page.getByRole('link', { name: 'Review request', exact: true }).waitFor()
    await env.kill()
    const away = page.getByText('The gateway is not responding').first()
    await away.waitFor().finally(() => env.start())
    await away.waitFor({ state: 'hidden', timeout: 60_000 })
    await env.request('POST', `/v1/approvals/${id}/decisions`, { decision: 'approve', reason: 'fine' }, env.carol)
    await page.getByText(/^Ended at/).first().waitFor({ timeout: 60_000 })
  },
}

export const runJourneys = {
  async 'a failed run is diagnosed and compared with a successful one'({ env, user, open, name }) {
    await bills(env, name)
    const page = await open(`/runs?workflow=${name}&namespace=default`)
    await user.press(page, 'link', /Bo$/)
    await page.getByRole('heading', { level: 1, name: 'Failed at “Sum up”' }).waitFor()
    await page.getByText(/has no \.customer\.balance/).first().waitFor()
    assert.match(await page.locator('details', { hasText: 'Differences from the last successful run' }).textContent(), /input \.customer\.balance/)
    await user.press(page, 'link', 'Compare …')
    await page.getByRole('heading', { name: 'The runs diverge at “Sum up”' }).waitFor()
    await page.getByRole('row', { name: /^Look up.*balance ?: nothing in this run, “40” in the other/ }).waitFor()
  },

  async 'a search is saved, and found again in another browser'({ env, user, open, name }) {
    await bills(env, name)
    const page = await open('/runs?status=faulted')
    await user.write(page, 'Search runs', name)
    await page.waitForURL(/q=/)
    await user.press(page, 'button', 'More filters')
    await user.fill(page, 'Save search …', [[/^Title/, name]], /^Save$/)
    const other = await open('/runs')
    await user.press(other, 'button', 'More filters')
    await user.choose(other, 'Saved searches', name)
    await until('one run is left', async () => (await other.getByRole('region', { name: 'Runs' }).getByRole('link').count()) === 1, 30_000)
    assert.equal(await other.getByLabel('Search runs').inputValue(), name)
    await user.press(other, 'button', 'Delete saved search')
    await other.getByLabel('Saved searches').waitFor({ state: 'hidden' })
  },

  async 'a run is forked from the step that failed, with a fixed version'({ env, user, open, name }) {
    const { bad } = await bills(env, name)
    await env.workflow(name, [BILL[0], 'sumUp: { set: { total: 0 } }'], '1.1.0')
    const page = await open(`/runs/${bad.id}`)
    await user.fill(page, 'Fork from here …', [[/^Workflow version/, '1.1.0']], 'Fork run')
    await page.getByText('Forked from', { exact: true }).waitFor()
    assert.deepEqual((await env.ended(page.url().split('/').at(-1))).output, { total: 0 })
  },
}
