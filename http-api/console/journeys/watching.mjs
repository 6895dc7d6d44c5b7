// People find runs, follow them, and find out what became of them.
import assert from 'node:assert/strict'
import { until } from './world.mjs'

const BILL = ["lookUp: { call: tool, with: { tool: echo, arguments: { customer: '${ .customer }' } } }", "sumUp: { set: { total: '${ .customer.balance | tonumber }' } }"]

/** One bill that went well, and then one that failed. */
export async function bills(world, name) {
  await world.workflow(name, BILL)
  const good = await world.run(name, { customer: { name: 'Ada', balance: '40' } }, { customer: 'Ada' })
  const bad = await world.run(name, { customer: { name: 'Bo' } }, { customer: 'Bo' })
  await until('both are listed', async () => (await world.ask('GET', `/v1/runs?workflow=${name}&status=faulted`)).items.length)
  return { good, bad }
}

export const watching = {
  async 'a run is watched while the server dies, comes back and lets it end'({ world, hands, open }) {
    const { id } = await world.review()
    const page = await open(`/approvals/${id}`, world.carol)
    await hands.press(page, 'link', 'See the run')
    await page.getByRole('link', { name: 'Decide', exact: true }).waitFor()
    await world.kill()
    const away = page.getByText('The gateway does not answer').first()
    await away.waitFor().finally(() => world.start())
    await away.waitFor({ state: 'hidden', timeout: 60_000 })
    await world.ask('POST', `/v1/approvals/${id}/decisions`, { decision: 'approve', reason: 'fine' }, world.carol)
    await page.getByText(/^Ended at/).first().waitFor({ timeout: 60_000 })
  },

  async 'it is found out why a run failed, and what was otherwise in a good one'({ world, hands, open, name }) {
    await bills(world, name)
    const page = await open(`/runs?workflow=${name}&namespace=default`)
    await hands.press(page, 'link', /Bo$/)
    await page.getByRole('heading', { level: 1, name: 'Failed at “Sum up”' }).waitFor()
    await page.getByText(/has no \.customer\.balance/).first().waitFor()
    assert.match(await page.locator('details', { hasText: 'What was different' }).textContent(), /input \.customer\.balance/)
    await hands.press(page, 'link', 'Compare …')
    await page.getByRole('heading', { name: 'They part at “Sum up”' }).waitFor()
    await page.getByRole('row', { name: /^Look up.*balance ?: nothing here, “40” there/ }).waitFor()
  },

  async 'a search is saved, and found again in another browser'({ world, hands, open, name }) {
    await bills(world, name)
    const page = await open('/runs?status=faulted')
    await hands.write(page, 'Find a run', name)
    await page.waitForURL(/q=/)
    await hands.fill(page, 'Save this search …', [[/^Title/, name]], 'Save it')
    const other = await open('/runs')
    await hands.choose(other, 'Saved searches', name)
    await until('one run is left', async () => (await other.getByRole('region', { name: 'Runs' }).getByRole('link').count()) === 1, 30_000)
    assert.equal(await other.getByLabel('Find a run').inputValue(), name)
    await hands.press(other, 'button', 'Forget this search')
    await other.getByLabel('Saved searches').waitFor({ state: 'hidden' })
  },

  async 'a run is forked from the step that failed, with a mended version'({ world, hands, open, name }) {
    const { bad } = await bills(world, name)
    await world.workflow(name, [BILL[0], 'sumUp: { set: { total: 0 } }'], '1.1.0')
    const page = await open(`/runs/${bad.id}`)
    await hands.fill(page, 'Fork from here …', [[/^Version/, '1.1.0']], 'Begin it')
    await page.getByText('Forked from', { exact: true }).waitFor()
    assert.deepEqual((await world.ended(page.url().split('/').at(-1))).output, { total: 0 })
  },
}
