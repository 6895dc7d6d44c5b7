// The daily tasks of people who do not program: a key with a budget, a rule, an agent, and the cause of a rise in spend.
import assert from 'node:assert/strict'
import { assertAccessible, assertAccessibleAtBothWidths } from './accessibility.mjs'
import { until } from './environment.mjs'
import { startOpenAiStandIn } from './standIns.mjs'

/** Creates a team with a lead and a provider whose cache serves every prompt that does not say "cold". Returns the lead's key. */
async function createTeam(env, name) {
  const reply = (messages) => ({
    content: 'Done.',
    input: 2_000,
    output: 10,
    cached: JSON.stringify(messages).includes('cold') ? 0 : 1_800,
  })
  const baseUrl = await startOpenAiStandIn('stand-in-key', ['large'], reply)
  const prices = { large: { input: 10, cachedInput: 1, output: 10 } }
  await env.request('PUT', `/v1/secrets/${name}`, { value: 'stand-in-key' })
  await env.request('PUT', `/v1/providers/${name}`, {
    kind: 'openai',
    baseUrl,
    apis: ['chat'],
    apiKeySecret: name,
    prices,
  })
  await env.request('PUT', `/v1/teams/${name}`, {
    leads: [`user:${name}-lead`],
    models: [`${name}/*`],
    tools: ['echo'],
  })
  return (await env.request('POST', '/v1/keys', { principal: `user:${name}-lead`, roles: ['external'] })).secret
}

const ask = (env, name, key, content) =>
  env.request(
    'POST',
    '/v1/chat/completions',
    { model: `${name}/large`, max_tokens: 10, messages: [{ role: 'user', content }] },
    key,
  )

async function choose(page, label, value) {
  await page.getByRole('dialog').getByRole('combobox', { name: label }).fill(value)
  await page.keyboard.press('Tab')
}

async function takeKey(page) {
  const key = await page.getByText(/^sbk_/).innerText()
  await page.getByRole('button', { name: 'Hide' }).click()
  return key
}

export const dailyJourneys = {
  async 'a key gets its team and budget in one form, and never exists without that budget'({ env, user, open, name }) {
    const lead = await open(`/teams/${name}`, await createTeam(env, name))
    await user.fill(
      lead,
      'New service key …',
      [
        ['Application', 'Help desk'],
        [/^Budget/, '0'],
      ],
      'Create key',
    )
    await assert.rejects(ask(env, name, await takeKey(lead), 'Hello'), /429/)

    const admin = await open('/access')
    await user.press(admin, 'button', 'New key …')
    await user.write(admin, /^Name/, `${name}-ann`)
    await admin.getByText('this key may do everything').waitFor()
    await choose(admin, /^Team/, name)
    await user.write(admin, /^Budget/, '25')
    assert.equal(await admin.getByText('this key may do everything').count(), 0)
    await assertAccessibleAtBothWidths(admin, 'key-form')
    // A key that the gateway refuses leaves neither a member nor an allowance behind.
    await choose(admin, /^Roles/, 'finance team')
    await user.press(admin, 'button', 'Create key')
    await admin
      .getByRole('alert')
      .getByText(/^Each entry of “Roles” must be/)
      .waitFor()
    assert.doesNotMatch(JSON.stringify(await env.request('GET', `/v1/teams/${name}`)), /-ann/)
    await admin.getByRole('button', { name: 'Remove finance team' }).click()
    // A role that only makes an approver does not give the team's key the member default.
    await choose(admin, /^Roles/, 'refund-approver')
    await user.press(admin, 'button', 'Create key')
    const annsKey = await takeKey(admin)
    await ask(env, name, annsKey, 'Hello')
    await assert.rejects(env.request('GET', '/v1/workflows', undefined, annsKey), /403/)
    await admin.getByRole('row', { name: new RegExp(`^${name}-ann.* left of \\$25\\.00`) }).waitFor()
    await user.press(admin, 'button', 'New key …')
    await user.write(admin, /^Name/, `service:${name}-solo`)
    await user.write(admin, /^Budget/, '0')
    await choose(admin, /^Roles/, 'member')
    await user.press(admin, 'button', 'Create key')
    await assert.rejects(ask(env, name, await takeKey(admin), 'Hello'), /429/)
    await env.request('PUT', '/v1/access-settings', { memberDefault: false })
    try {
      await admin.reload()
      const loaded = admin.waitForResponse(/access-settings/)
      await user.press(admin, 'button', 'New key …')
      await loaded
      await assertAccessible(admin, 'key-form-without-default')
      assert.equal(await admin.getByText('this key may do everything').count(), 0)
    } finally {
      await env.request('PUT', '/v1/access-settings', { memberDefault: true })
    }
    await admin.goto(`${env.url}/limits`)
    await admin.getByText(`The cap of ${name}/help-desk`).waitFor()
    await assertAccessible(admin, 'limits')

    // A lead cannot change the cap that an administrator set.
    const { leads, models, allowances } = await env.request('GET', `/v1/teams/${name}`)
    await env.request('PUT', `/v1/teams/${name}`, {
      leads,
      models,
      allowances: { ...allowances, [`service:${name}/fixed`]: '9/month' },
    })
    await lead.reload()
    await user.press(lead, 'button', 'New service key …')
    await user.write(lead, 'Application', 'fixed')
    await user.write(lead, /^Budget/, '1')
    await user.press(lead, 'button', 'Create key')
    await lead.getByText('A lead cannot change the caps').waitFor()
    assert.deepEqual((await env.request('GET', `/v1/keys?principal=service:${name}/fixed`)).items, [])
  },

  async 'a lead finds the policies, and an error shows how to write the condition'({ env, user, open, name }) {
    const lead = await open('/', await createTeam(env, name))
    await user.press(lead, 'link', 'Safety')
    await user.press(lead, 'button', 'New policy …')
    await user.write(lead, /^Name/, 'Large refunds')
    await lead.getByRole('combobox', { name: /^Tools/ }).fill('ec')
    await lead.getByRole('option', { name: /^echo/ }).click()
    await lead.keyboard.press('Tab')
    await choose(lead, 'Approvers', 'role:owner:lead')
    await user.write(lead, /^When/, 'amount > 100')
    await user.press(lead, 'button', 'Save')
    await lead.getByText(/^The name 'amount' is not known.*write arguments\.amount/).waitFor()
    assert.equal(await lead.getByLabel(/^When/).getAttribute('aria-invalid'), 'true')
    await assertAccessible(lead, 'rule-error')
    await user.write(lead, /^When/, 'arguments.amount > 100')
    await user.press(lead, 'button', 'Save')
    await lead.getByRole('heading', { name: `large-refunds, team ${name}` }).waitFor()
    await assertAccessible(lead, 'lead-policies')
    const other = await open(
      '/policies',
      (await env.request('POST', '/v1/keys', { principal: `user:${name}-bo`, roles: ['external'] })).secret,
    )
    await other.getByText('Ask a lead of your team').waitFor()
  },

  async 'an agent is named in ordinary words, and its page shows its instructions'({ env, user, open, name }) {
    await createTeam(env, name)
    const page = await open('/agents')
    await user.press(page, 'button', 'New agent …')
    await user.write(page, /^Name/, `Order helper ${name}`)
    await choose(page, /^Model/, `${name}/large`)
    await user.write(page, /^Instructions/, 'Look up the order.\nNever promise a refund.')
    await user.press(page, 'button', 'Save')
    await page.locator(`a[href$="/agents/order-helper-${name}"]`).click()
    await page.getByRole('region', { name: 'The agent’s instructions' }).getByText('Never promise a refund.').waitFor()
    await assertAccessibleAtBothWidths(page, 'agent-instructions')
  },

  async 'a lead follows a rise in spend to the calls that missed the cache'({ env, user, open, name }) {
    const leadKey = await createTeam(env, name)
    const key = (await env.request('POST', '/v1/keys', { principal: `service:${name}/app`, roles: ['member'] })).secret
    await env.request('PUT', `/v1/agents/${name}`, { model: `${name}/large`, instructions: 'Be brief.' }, key)
    let sessions = 0
    const talk = (content) =>
      env.request('POST', `/v1/agents/${name}/sessions/s${++sessions}/messages`, { content }, key)
    // The monitor may total all of these at once, and their average must then be under half a cold call's cost.
    while (sessions < 56) await talk(sessions < 42 ? 'warm' : 'cold')
    const lead = await open('/usage', leadKey)
    await user.choose(lead, 'Period', 'Today')
    await user.choose(lead, 'Interval', 'Hour')
    await user.choose(lead, 'Group by', 'Agent')
    await lead.getByRole('heading', { name: 'Cost by hour' }).waitFor()
    const row = lead
      .getByRole('table', { name: 'Usage by agent' })
      .getByRole('row', { name: new RegExp(`^${name} .* 68% .* tokens at the full price`) })
    await row.waitFor()
    await assertAccessibleAtBothWidths(lead, 'usage-by-hour')
    await row.getByRole('link', { name: 'List misses' }).click()
    const calls = (page) => page.getByRole('row', { name: new RegExp(`${name}/large`) })
    await calls(lead).first().waitFor()
    assert.equal(await calls(lead).count(), 14)

    // A problem opens only if dearer calls go on for a while.
    await until(
      'the cost problem opens',
      async () => {
        await talk('cold')
        return (await env.request('GET', `/v1/problems?state=open&agent=${name}`)).items.length > 0
      },
      90_000,
    )
    const admin = await open(`/usage?team=${name}`)
    await user.press(admin, 'link', /costs more for each call/)
    await admin.getByText('Before, 90% of their input came from the provider’s cache').waitFor()
    await assertAccessible(admin, 'problem-lost-cache')
    await user.press(admin, 'link', 'List the calls that missed it')
    await calls(admin).first().waitFor()
    assert.match(admin.url(), /agent=.*cache=.*missed/)
  },
}
