// Journeys through lists that are longer than a page.
import assert from 'node:assert/strict'
import { assertAccessible, PHONE } from './accessibility.mjs'
import { withProvider } from './conversations.mjs'
import { until } from './environment.mjs'

const ROWS = 27
const numbers = Array.from({ length: ROWS }, (_, index) => index + 1)
const rows = (page, name) => page.getByRole('table', { name }).locator('tbody tr')
const counted = (page, text) => page.getByRole('status').getByText(text, { exact: true }).waitFor()

/** Checks the page in both widths, and that its filters stay in one row on a phone. */
async function assertTidy(page, name) {
  await assertAccessible(page, name, { strict: true })
  const size = page.viewportSize()
  await page.setViewportSize(PHONE)
  await page.getByRole('button', { name: 'Filters', exact: true }).waitFor()
  assert.ok((await page.getByRole('search').boundingBox()).height < 50)
  await assertAccessible(page, `${name}-narrow`, { strict: true })
  await page.setViewportSize(size)
}

export const listJourneys = {
  async 'a list of runs counts and sorts all its pages, and shows errors'({ env, user, open, name }) {
    await env.workflow(name, ["sumUp: { set: { total: '${ .balance | tonumber? // error(.) }' } }"])
    await env.run(name, { balance: 'forty, budget team:ads' }, { customer: 'First' })
    for (const number of numbers.slice(1))
      await env.run(name, { balance: number % 9 ? '40' : 'none' }, { customer: `Customer ${number}` })
    await until(
      'all are listed',
      async () => (await env.request('GET', `/v1/runs?workflow=${name}&status=faulted`)).items.length === 4,
    )
    const page = await open(`/runs?workflow=${name}&namespace=default`)
    await counted(page, '27 runs')
    assert.equal(await rows(page, 'Runs').count(), 25)
    await user.press(page, 'button', 'Started')
    await page.waitForURL(/orderBy=startedAt/)
    await page.reload()
    await rows(page, 'Runs')
      .first()
      .filter({ hasText: /First.*forty, the budget of the team ads/ })
      .waitFor()
    await assertTidy(page, 'list-runs')
    await user.press(page, 'button', 'Show more')
    await rows(page, 'Runs').nth(26).getByText('Customer 27').waitFor()

    await page.setViewportSize(PHONE)
    await user.press(page, 'button', /^Filters/)
    await user.choose(page, 'Status', 'Failed')
    await counted(page, '4 runs')
    await assertAccessible(page, 'list-runs-filters', { strict: true })
    await user.choose(page, 'Order', 'Newest first')
    await rows(page, 'Runs').first().getByText('Customer 27').waitFor()
    await user.press(page, 'button', 'Failed, remove filter')
    await counted(page, '27 runs')
  },

  async 'a list of calls shows and removes a filter for which it has no field'({ env, user, open, name }) {
    await withProvider(env, name, 'Yes.', async (send) => {
      for (const number of numbers) await send([{ role: 'user', content: `Question ${number}` }])
    })
    const page = await open(`/calls?provider=${name}&agent=nobody&cache=missed&orderBy=startedAt`)
    await counted(page, '0 calls')
    await user.press(page, 'button', 'Agent: nobody, remove filter')
    await counted(page, '27 calls')
    await user.press(page, 'button', 'Missed the prompt cache, remove filter')
    await page.waitForURL((url) => !url.searchParams.has('cache'))
    await rows(page, 'Model calls').first().getByText('Question 1', { exact: true }).waitFor()
    await user.press(page, 'button', 'Latency')
    const [slowest] = (await env.request('GET', `/v1/model-calls?provider=${name}`)).items.toSorted(
      (a, b) => b.latencyMs - a.latencyMs || (a.id < b.id ? 1 : -1),
    )
    await rows(page, 'Model calls').first().getByText(slowest.preview, { exact: true }).waitFor()
    await assertTidy(page, 'list-calls')
  },

  async 'a list of schedules shows results and blocks, and pauses one'({ env, user, open, name }) {
    const deploy = (suffix, schedule, step) =>
      env.deploy(
        `document: { dsl: '1.0.3', namespace: ${name}, name: ${suffix}, version: '1.0.0' }\nschedule: ${schedule}\ndo: [{ work: ${step} }]`,
      )
    await deploy('digest', '{ after: PT1H }', `{ set: { total: '\${ "none" | tonumber }' } }`)
    await deploy('export', '{ after: PT1H }', '{ listen: { to: { one: { with: { type: never } } } } }')
    await deploy('report', '{ after: PT2H }', '{ set: { total: 1 } }')
    await until('all have run', async () => {
      const { items } = await env.request('GET', '/v1/schedules?recentRuns=true')
      return (
        items.filter(
          (it) =>
            it.workflow.namespace === name &&
            (it.nextAt || it.workflow.name === 'export') &&
            it.recentRuns.some(({ status }) => status !== 'running'),
        ).length === 3
      )
    })
    const page = await open(`/schedules?q=${name}`)
    await page.getByRole('heading', { name: /schedules need attention/ }).waitFor()
    await page.getByRole('row', { name: /^Export.*Blocked After its last run ends/ }).waitFor()
    const digest = page.getByRole('row', { name: /^Digest/ })
    await digest.getByRole('link', { name: /^Failed, started/ }).waitFor()
    await digest.getByRole('button', { name: 'Pause …' }).click()
    await user.press(page, 'button', /^Pause$/)
    await digest.getByText(/^Paused by admin/).waitFor()
    await assertTidy(page, 'list-schedules')
    await user.fill(page, 'Resume …', [], /^Resume$/)
    await digest.getByText('Failing').waitFor()
    await page.goto(`${env.url}/runs?namespace=${name}`)
    await page.getByRole('row', { name: /^Digest Scheduled for \d/ }).waitFor()
    await assertAccessible(page, 'list-scheduled-runs')
  },

  async 'a list of approvals has the count of the badge, and sorts beyond its page'({ env, user, open, name }) {
    const key = (await env.request('POST', '/v1/keys', { principal: `user:${name}`, roles: ['member'] })).secret
    await env.workflow(name, [
      `ask: { call: approval, with: { title: '\${ "Order \\(.number)" }', approvers: ['user:${name}'] } }`,
    ])
    await Promise.all([...numbers, ...numbers].map((number) => env.run(name, { number })))
    await env.run(name, { number: 'of today' })
    const total = await until('all are listed', async () => {
      const page = await env.request('GET', '/v1/approvals?mine=true&count=true&limit=500', undefined, key)
      return page.items.some(({ title }) => title === 'Order of today') && page.total
    })
    const page = await open('/approvals', key)
    await counted(page, `${total} requests`)
    await page.getByRole('link', { name: new RegExp(`^Approvals.*${total}$`) }).waitFor()
    assert.equal(await page.getByText('Order of today').count(), 0)
    await user.choose(page, /^Order$/, 'Newest first')
    await page.getByRole('article').getByRole('heading', { name: 'Order of today' }).waitFor()
    await assertAccessible(page, 'list-approvals')
    await page.setViewportSize(PHONE)
    await assertAccessible(page, 'list-approvals-narrow')
    await user.press(page, 'button', 'Show more')
    await page
      .getByRole('navigation', { name: 'Pending approvals' })
      .getByRole('listitem')
      .nth(total - 1)
      .waitFor()
  },
}
