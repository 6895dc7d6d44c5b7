// Journeys from a problem to its cause, its customers and its repair. They use the keyboard alone.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { assertAccessible, assertAccessibleAtBothWidths } from './accessibility.mjs'
import { CUSTOMERS } from './brokenShop.mjs'
import { until } from './environment.mjs'
import { keyboard as user } from './input.mjs'
import { serve } from './standIns.mjs'

const card = (page, name) => page.locator('section', { has: page.locator('h2', { hasText: name }) })

/** Types only the start of a name, so that the picker must offer it. */
async function choose(page, label, name) {
  const field = page.getByRole('combobox', { name: label })
  // Scrolling closes the list, and its event arrives with the next frame.
  await field.focus()
  await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))))
  await field.pressSequentially(name.slice(0, -3))
  await page.getByRole('option', { name }).click()
  await field.press('Tab')
}

export const problemJourneys = {
  async 'the home page leads to a problem with its suspect, examples and customers'({ env, page }) {
    await page.goto(env.url)
    await page.getByRole('heading', { level: 1, name: 'Two problems are open' }).waitFor()
    await card(page, 'Open problems').getByRole('cell', { name: '12 runs', exact: true }).waitFor()
    await card(page, 'Runs to repair').getByRole('cell', { name: '1 run', exact: true }).waitFor()
    await assertAccessibleAtBothWidths(page, 'problems-home')
    await user.press(page, 'link', /^returns:/)
    await page
      .getByRole('listitem')
      .getByText(/“returns” changed from version 1 to 2. This is the suspect/)
      .waitFor()
    await page.locator('[data-sign="+"]', { hasText: 'with a leading #' }).waitFor()
    await card(page, 'A failed example').getByText('I cannot refund your order').waitFor()
    await card(page, 'A good example').getByText('Your refund is on its way.').waitFor()
    await assertAccessibleAtBothWidths(page, 'problem')
    const [file] = await Promise.all([page.waitForEvent('download'), user.press(page, 'button', 'Download as CSV')])
    const csv = readFileSync(await file.path(), 'utf8')
    assert.deepEqual(
      CUSTOMERS.filter((customer) => !csv.includes(customer)),
      [],
    )
    // A repair never sends a chat again.
    assert.equal(await page.getByRole('button', { name: 'Repair …' }).count(), 0)
  },

  async 'a problem is muted, resolved and reopened, and lists its runs'({ env, page }) {
    await page.goto(`${env.url}/problems`)
    const row = page.getByRole('row').filter({ hasText: 'payout:' })
    await row.getByText('Failing').waitFor()
    await row.getByText(/The token has expired/).waitFor()
    await row.getByText('Nobody was told').waitFor()
    await page.getByText('lena@example.com and 11 other customers').waitFor()
    await assertAccessibleAtBothWidths(page, 'problems')
    await user.press(page, 'link', /^returns:/)
    for (const [action, state] of [
      ['Mute', 'Muted'],
      ['Resolve', 'Resolved'],
      ['Reopen', 'Open'],
    ]) {
      await user.press(page, 'button', action)
      await page.getByRole('status').getByText(state, { exact: true }).waitFor()
      await page.locator('button[aria-disabled=true]').first().waitFor({ state: 'hidden' })
    }
    await user.press(page, 'link', '12 runs')
    await page.getByRole('status').getByText('12 runs', { exact: true }).waitFor()
    await page
      .getByRole('row', { name: /^Chat with Returns/ })
      .first()
      .waitFor()
    await assertAccessible(page, 'problem-runs')
  },

  async 'agents, tools and providers show their failures and latency by the hour'({ env, page }) {
    for (const [list, row] of Object.entries({
      agents: /^Returns.*24 turns.*1 open problem/,
      tools: /^bank.pay.*12 of 24 calls failed/,
      providers: /^acme.*48 calls/,
    })) {
      await page.goto(`${env.url}/${list}`)
      await page.getByRole('row', { name: row }).waitFor()
      await assertAccessible(page, `activity-${list}`)
    }
    await page.goto(`${env.url}/tools/bank.pay`)
    await card(page, 'Open problems')
      .getByRole('link', { name: /payout/ })
      .waitFor()
    await page.getByText('Show as a table').press('Enter')
    await page.getByRole('columnheader', { name: 'Mean latency' }).waitFor()
    await assertAccessibleAtBothWidths(page, 'activity-tool')
  },

  async 'a repair stops while the cause remains, and repeats no effect once it is gone'({ env, page, shop }) {
    await page.goto(`${env.url}/problems`)
    await user.press(page, 'link', /payout:/)
    await page.getByRole('heading', { name: 'No change in the gateway explains this' }).waitFor()
    await user.press(page, 'button', 'Repair …')
    await page.getByRole('row', { name: /bank.pay Writes 12/ }).waitFor()
    await assertAccessibleAtBothWidths(page, 'repair-preview')
    await user.press(page, 'button', 'Repair 12 runs')
    await card(page, 'The repair has stopped').getByText('11 not tried').waitFor()
    await assertAccessible(page, 'repair-stopped')
    shop.isBankDown = false
    const earlier = shop.effects.length
    await user.press(page, 'button', 'Repair …')
    const unwanted = page.getByRole('listitem').filter({ hasText: '{"order":58200}' })
    await unwanted.getByRole('checkbox').press('Space')
    await unwanted.getByRole('button', { name: /^Dismiss / }).press('Enter')
    await unwanted.getByRole('button', { name: /^Dismissed/ }).waitFor()
    await assertAccessible(page, 'repair-choice')
    await user.press(page, 'button', 'Repair 11 runs')
    await card(page, 'The repair is complete').getByText('11 repaired').waitFor()
    assert.deepEqual(
      shop.effects.slice(earlier).sort(),
      CUSTOMERS.map((_, index) => `/bank.pay ${58_200 + index}`).slice(1),
    )
    await page.goto(`${env.url}/problems?orderBy=-runs`)
    await page.getByRole('row', { name: /payout:.*Repaired/ }).waitFor()
    await page.getByRole('row', { name: /^returns:.*Failing/ }).waitFor()
    await assertAccessible(page, 'problems-repaired')
    await page.goto(env.url)
    await page.getByRole('heading', { level: 1, name: 'One problem is open' }).waitFor()
    const { items, total } = await env.request('GET', '/v1/problems?orderBy=runs&count=true')
    const runs = items.map((it) => it.runs)
    assert.deepEqual([runs, total], [runs.toSorted((a, b) => a - b), items.length])
    assert.equal((await env.request('GET', '/v1/problems?count=true&limit=1')).total, total)
  },

  async 'a phrase or an order number finds a chat, whose run names its agent and customer'({ env, page }) {
    for (const [list, text] of Object.entries({ calls: 'order 48203 arrived broken', runs: '48203' })) {
      await page.goto(`${env.url}/${list}`)
      await user.write(page, `Search ${list}`, text)
      await page.keyboard.press('Enter')
      await page.getByRole('row', { name: /Chat with Returns.*48203.*dara@example.com/ }).waitFor()
      await page.getByText(/Found 1 result in \d+ runs/).waitFor()
      await assertAccessible(page, `search-${list}`)
    }
    await user.press(page, 'link', 'Chat with Returns')
    await page.getByRole('heading', { level: 1, name: /Returns/ }).waitFor()
    await card(page, 'Run details').getByText('dara@example.com').waitFor()
    await page.getByRole('link', { name: /^returns:/ }).waitFor()
    assert.equal(await page.locator('[data-step]').count(), 0)
    await assertAccessible(page, 'chat-run')
    await user.press(page, 'link', 'Open the whole session')
    await page.getByRole('region', { name: 'Session', exact: true }).getByText('My order 48203').waitFor()
    await assertAccessible(page, 'activity-agent')
  },

  async 'a failed crew shows the tasks that its author wrote'({ env, page, shop }) {
    await page.goto(`${env.url}/runs/${shop.crewRun.id}`)
    await page.getByRole('heading', { level: 1, name: '“Weekly report” failed at “Report”' }).waitFor()
    for (const name of [/^Facts.*Completed/, /^Report.*Failed/, /^Headline.*Not started/])
      await page.getByRole('row', { name }).waitFor()
    await page.getByRole('heading', { name: 'Why the run failed' }).waitFor()
    await assertAccessible(page, 'crew-run')
    assert.doesNotMatch(await page.getByRole('main').innerText(), /give ?up/i)
  },

  async 'a tool’s condition for failure is set and removed'({ env, page }) {
    await env.workflow('count', ['count: { call: tool, with: { tool: stock.count } }'])
    for (const [condition, status] of [
      ['.ok == false', 'faulted'],
      [' ', 'completed'],
    ]) {
      await page.goto(`${env.url}/tools/stock.count`)
      await user.fill(page, 'Edit …', [[/^Fails when/, condition]], 'Save')
      assert.equal((await env.run('count')).status, status)
    }
  },

  async 'a lead chooses the team’s channel, which is told of an outage once'({ env, shop }) {
    const notices = []
    const url = await serve((_, body) => (notices.push(body), [200, {}]))
    await env.request('PUT', '/v1/secrets/alerts', { value: 'secret-of-the-stand-in' })
    await env.request('PUT', '/v1/channels/sellers-alerts', { kind: 'webhook', config: { url, secret: 'alerts' } })
    await env.request('PUT', '/v1/roles/treasurer', { permissions: ['approval:decide'] })
    await env.request('PUT', '/v1/teams/sellers', { leads: ['user:ida'], tools: ['bank.pay'] })
    const keyOf = async (principal) => (await env.request('POST', '/v1/keys', { principal })).secret
    const page = await env.signedIn(await keyOf('user:ida'))
    try {
      await page.goto(`${env.url}/teams/sellers`)
      await user.press(page, 'button', 'Choose channels …')
      await choose(page, 'Channels', 'sellers-alerts')
      await assertAccessible(page, 'team-channels')
      await user.press(page, 'button', 'Save')
      await page.getByText('are announced in sellers-alerts.').waitFor()

      shop.isBankDown = true
      const key = await keyOf('service:sellers/shop')
      for (const name of ['bonus', 'rebate']) {
        await env.workflow(name, ["pay: { call: tool, with: { tool: bank.pay, arguments: { order: '${ .order }' } } }"])
        for (const [index, onBehalfOf] of CUSTOMERS.slice(0, 3).entries()) {
          const body = {
            workflow: { namespace: 'default', name },
            input: { order: 100 * name.length + index },
            onBehalfOf,
          }
          await env.request('POST', '/v1/runs?wait=PT30S', body, key)
        }
      }
      await until('the team is told', () => notices.length > 0)
      await page.goto(`${env.url}/problems?team=sellers`)
      await page.getByRole('cell', { name: '6 runs', exact: true }).waitFor()
      await user.press(page, 'link', /bonus.*rebate|rebate.*bonus/)
      await page.getByText('Channel sellers-alerts', { exact: true }).waitFor()
      await assertAccessibleAtBothWidths(page, 'problem-outage')
      assert.equal(notices.length, 1)

      await page.goto(`${env.url}/workflows/default/bonus`)
      await user.press(page, 'button', /^Pay/)
      await choose(page, 'Approvers', 'role:treasurer')
      await choose(page, 'Notification channels', 'sellers-alerts')
      await assertAccessible(page, 'editor-names')
    } finally {
      await page.context().close()
    }
  },

  async 'a waiting run is sent again once a person has checked it'({ env, page }) {
    const shipped = []
    let isDown = true
    const url = await serve((_, { order }) =>
      isDown ? [503, { error: 'The carrier is overloaded.' }] : (shipped.push(order), [200, {}]),
    )
    await env.request('PUT', '/v1/tools/carrier.ship', {
      kind: 'http',
      description: 'Ships an order',
      risk: 'write',
      config: { method: 'post', url },
    })
    await env.workflow('dispatch', ['ship: { call: tool, with: { tool: carrier.ship, arguments: { order: 7 } } }'])
    await env.request('POST', '/v1/runs', { workflow: { namespace: 'default', name: 'dispatch' } })
    await until('the run is unfinished', async () =>
      (await env.request('GET', '/v1/problems?tool=carrier.ship')).items.some(({ unfinishedRuns }) => unfinishedRuns),
    )
    isDown = false
    await page.goto(env.url)
    await user.press(page, 'link', /dispatch:/)
    await user.press(page, 'button', 'Repair …')
    await page.getByRole('list', { name: 'Runs of the repair' }).getByText('{"order":7}').waitFor()
    assert.ok(await page.getByRole('button', { name: 'Repair', exact: true }).isDisabled())
    await assertAccessible(page, 'repair-waiting')
    await page.getByRole('checkbox', { name: /outcome is unknown/ }).press('Space')
    await user.press(page, 'button', 'Repair 1 run')
    await card(page, 'The repair is complete').getByText('1 repaired').waitFor()
    assert.deepEqual(shipped, [7])
  },

  async 'a crew is repaired after its model’s outage, but not after it has given up'({ env, page }) {
    let isDown = true
    const choices = [{ index: 0, finish_reason: 'stop', message: { role: 'assistant', content: 'Done.' } }]
    const url = await serve(() =>
      isDown
        ? [401, { error: { message: 'The key is wrong.' } }]
        : [200, { id: 'c', object: 'chat.completion', choices, usage: { prompt_tokens: 9, completion_tokens: 1 } }],
    )
    await env.request('PUT', '/v1/providers/other', { kind: 'openai', baseUrl: `${url}/v1`, apis: ['chat'] })
    await env.request('PUT', '/v1/agents/editor', { role: 'Editor', model: 'other/small' })
    await env.request('PUT', '/v1/crews/digest', {
      members: ['editor'],
      tasks: [{ name: 'edit', member: 'editor', description: 'Edit the digest.' }],
    })
    const workflow = { namespace: 'crews', name: 'digest' }
    await env.request('POST', '/v1/runs?wait=PT30S', { workflow, input: { topic: 'News' } })
    const [{ id }] = await until('the crew is unfinished', async () => {
      const { items } = await env.request('GET', '/v1/problems?agent=editor&unfinished=true')
      return items.length > 0 && items
    })
    isDown = false
    await page.goto(`${env.url}/problems/${id}`)
    await user.press(page, 'button', 'Repair …')
    await user.press(page, 'button', 'Repair 1 run')
    await card(page, 'The repair is complete').getByText('1 repaired').waitFor()

    await page.goto(env.url)
    await user.press(page, 'link', /^weekly-report/)
    await user.press(page, 'button', 'Repair …')
    await page
      .getByRole('dialog')
      .getByText(/start the crew again/)
      .waitFor()
    assert.ok(await page.getByRole('button', { name: 'Repair', exact: true }).isDisabled())
    await assertAccessible(page, 'repair-crew')
  },
}
