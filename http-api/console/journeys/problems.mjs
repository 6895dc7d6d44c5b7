// Journeys from a problem to its cause, its customers and its repair. They use the keyboard alone.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { assertAccessible, assertAccessibleAtBothWidths } from './accessibility.mjs'
import { CUSTOMERS } from './brokenShop.mjs'
import { keyboard as user } from './input.mjs'

const card = (page, name) => page.locator('section', { has: page.locator('h2', { hasText: name }) })

export const problemJourneys = {
  async 'the home page leads to a problem with its suspect, examples and customers'({ env, page }) {
    await page.goto(env.url)
    await page.getByRole('heading', { level: 1, name: 'Two problems are open' }).waitFor()
    await card(page, 'Open problems').getByText('12 runs to repair').waitFor()
    await card(page, 'Runs to repair').getByText('1 run to repair').waitFor()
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
    await user.press(page, 'button', 'Repair …')
    await page.getByText('The repair leaves out 12 runs.').waitFor()
    assert.ok(await page.getByRole('button', { name: 'Repair', exact: true }).isDisabled())
  },

  async 'a problem is muted, resolved and reopened, and lists its runs'({ env, page }) {
    await page.goto(`${env.url}/problems`)
    await page.getByRole('list', { name: 'Problems' }).waitFor()
    await assertAccessible(page, 'problems')
    await user.press(page, 'link', /^returns:/)
    for (const [action, state] of [
      ['Mute', 'Muted'],
      ['Resolve', 'Resolved'],
      ['Reopen', 'Open'],
    ]) {
      await user.press(page, 'button', action)
      await page.getByRole('status').getByText(state, { exact: true }).waitFor()
      await page.locator('[data-pending]').first().waitFor({ state: 'hidden' })
    }
    await user.press(page, 'link', '12 runs')
    await page.locator('[aria-setsize="12"]', { hasText: 'Chat with Returns' }).first().waitFor()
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
    await page.getByRole('heading', { name: 'Nothing changed in the gateway' }).waitFor()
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
}
