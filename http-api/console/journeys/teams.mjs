// The journey of a team: an administrator creates it, a developer makes a first call, and a lead manages it.
import assert from 'node:assert/strict'
import { assertAccessibleAtBothWidths } from './accessibility.mjs'
import { startOpenAiStandIn } from './standIns.mjs'

const QUESTION = 'Where is order 4711?'

async function createTeam(page, user, name) {
  await user.press(page, 'button', 'New team …')
  await user.write(page, /^Name/, name)
  for (const [label, value] of [['Leads', `${name}-lead`], ['Models', `${name}/large`]]) await choose(page, label, value)
  await user.write(page, /^Team budget/, '100')
  await user.write(page, /^Allowance for each member/, '10')
  await assertAccessibleAtBothWidths(page, 'team-form')
  await user.press(page, 'button', 'Save')
  await page.getByRole('heading', { name: `Team ${name}` }).waitFor()
}

async function choose(page, label, value) {
  await page.getByRole('dialog').getByRole('combobox', { name: label }).fill(value)
  await page.keyboard.press('Tab')
}

/** Tries the playground, then creates a personal key and returns it. */
async function makeFirstCall(page, user) {
  await page.getByRole('row', { name: /large \$50\.00 \$200\.00/ }).waitFor()
  await assertAccessibleAtBothWidths(page, 'developer-home')
  await user.press(page, 'link', 'Open the playground')
  await user.write(page, 'Message', QUESTION)
  await user.press(page, 'button', 'Send')
  await page.locator('strong', { hasText: 'ships today' }).waitFor()
  await page.getByText(/2,000 tokens in, 500 out · \$0\.2000/).waitFor()
  await assertAccessibleAtBothWidths(page, 'playground')
  await user.press(page, 'link', 'Get a key')
  await page.getByText('$9.80 left of $10.00').waitFor()
  await user.fill(page, 'New personal key …', [], 'Create key')
  await assertAccessibleAtBothWidths(page, 'account')
  return page.getByText(/^sbk_/).innerText()
}

async function leadTeam(page, user, developer) {
  await page.reload()
  const row = page.getByRole('table', { name: 'Members' }).getByRole('row', { name: new RegExp(`^${developer}.*\\$0\\.40`) })
  await row.getByRole('button', { name: 'Set allowance …' }).click()
  await user.write(page, /^US dollars/, '25')
  await page.getByRole('button', { name: 'Save' }).click()
  await row.getByText('$25.00 per month').waitFor()
  assert.equal(await page.getByRole('button', { name: 'Edit …' }).count(), 0)
  await assertAccessibleAtBothWidths(page, 'team')
  await user.press(page, 'link', 'List calls')
  // The team's page stays until the next one has loaded, and it also has a row with this name and a link.
  await page.getByRole('table', { name: 'Model calls' }).getByRole('row', { name: new RegExp(developer) }).first().getByRole('link').click()
  await page.getByText(`The messages are private to ${developer}.`).waitFor()
  assert.equal(await page.getByText(QUESTION).count(), 0)
}

export const teamJourneys = {
  async 'a developer makes a first call, a lead sees its cost but not its content, and offboarding ends the access'({ env, user, open, name }) {
    const baseUrl = await startOpenAiStandIn('stand-in-key', ['large'])
    await env.request('PUT', `/v1/secrets/${name}`, { value: 'stand-in-key' })
    await env.request('PUT', `/v1/providers/${name}`, { kind: 'openai', baseUrl, apis: ['chat'], apiKeySecret: name, prices: { large: { input: 50, output: 200 } } })
    const signIn = async (person, path) => open(path, (await env.request('POST', '/v1/keys', { principal: `user:${person}`, roles: ['external'] })).secret)
    const developer = `${name}-developer`
    const admin = await open('/settings')
    try {
      await user.press(admin, 'button', 'Turn separation on …')
      await admin.getByText(/^Judged by the audit log/).waitFor()
      await admin.getByRole('button', { name: 'Turn on', exact: true }).click()
      await admin.getByRole('button', { name: 'Turn separation off …' }).waitFor()
      await user.press(admin, 'link', 'Teams')
      await createTeam(admin, user, name)
      const own = await signIn(developer, '/')
      await own.getByText('You are not in a team yet.').waitFor()

      const lead = await signIn(`${name}-lead`, '/teams')
      await user.press(lead, 'button', 'Add members …')
      await choose(lead, 'People', developer)
      await lead.getByRole('button', { name: 'Add', exact: true }).click()
      await lead.getByRole('heading', { name: '2 members' }).waitFor()
      await own.reload()
      const key = await makeFirstCall(own, user)
      const call = () => env.request('POST', '/v1/chat/completions', { model: `${name}/large`, messages: [{ role: 'user', content: QUESTION }] }, key)
      await call()
      await leadTeam(lead, user, developer)

      await admin.goto(`${env.url}/calls?team=${name}`)
      await admin.getByRole('row', { name: new RegExp(developer) }).first().getByRole('link').click()
      await admin.getByText(QUESTION).first().waitFor()
      await own.reload()
      await own.getByRole('table', { name: 'Readings of your content' }).getByRole('row', { name: /^admin/ }).first().waitFor()

      await admin.goto(`${env.url}/people?q=${developer}`)
      await user.fill(admin, 'Offboard …', [], 'End all access')
      await admin.getByRole('status').getByText('laptop').waitFor()
      await assertAccessibleAtBothWidths(admin, 'people')
      await assert.rejects(call(), /401/)
    } finally {
      await env.request('PUT', '/v1/access-settings', { separation: 'off' })
    }
  },

  async 'a lead adds a channel and a policy that notifies it'({ env, user, open, name }) {
    const owned = (suffix) => `team-${name}--${suffix}`
    await env.request('PUT', `/v1/teams/${name}`, { leads: [`user:${name}-lead`], tools: ['echo'] })
    await env.request('PUT', `/v1/secrets/${owned('token')}`, { value: 'stand-in-token' })
    const lead = await open(`/teams/${name}`, (await env.request('POST', '/v1/keys', { principal: `user:${name}-lead`, roles: ['external'] })).secret)
    await lead.goto(`${env.url}/channels`)
    await user.press(lead, 'link', `Add or change the channels of the team ${name}`)
    await user.press(lead, 'button', 'New channel …')
    await user.write(lead, /^Name/, 'slack')
    await user.write(lead, /^Slack channel/, '#refunds')
    await lead.getByRole('combobox', { name: 'Bot token' }).fill(owned('token'))
    await lead.getByRole('option', { name: owned('token') }).click()
    await user.press(lead, 'button', 'Save')
    await lead.getByRole('heading', { name: '1 channel' }).waitFor()

    await user.press(lead, 'button', 'New policy …')
    await user.write(lead, /^Name/, 'large')
    for (const [label, value] of [[/^Tools/, 'echo'], ['Approvers', 'role:owner:lead'], ['Channels to notify', owned('slack')]]) await choose(lead, label, value)
    await user.press(lead, 'button', 'Save')
    await lead.getByText('Shadow mode: decisions').waitFor()
    assert.equal(await lead.getByText(/needs the permission|Replaying past calls/).count(), 0)
    await user.press(lead, 'button', 'Enforce …')
    await lead.getByRole('button', { name: 'Enforce', exact: true }).click()
    await lead.getByRole('button', { name: 'Switch to shadow mode …' }).waitFor()
    await assertAccessibleAtBothWidths(lead, 'team-rules')
    const { team, mode, rules } = await env.request('GET', `/v1/policies/${owned('large')}`)
    assert.deepEqual([team, mode, rules[0].approval.notify], [name, 'enforce', [owned('slack')]])
  },

  async 'a member sees the status of a job, and finds a call that waits for the lead'({ env, user, open, name }) {
    const baseUrl = await startOpenAiStandIn('stand-in-key', ['large'])
    await env.request('PUT', `/v1/secrets/${name}`, { value: 'stand-in-key' })
    await env.request('PUT', `/v1/providers/${name}`, { kind: 'openai', baseUrl, apis: ['chat'], apiKeySecret: name, prices: { large: { input: 50, output: 200 } } })
    await env.request('PUT', `/v1/tools/${name}`, { kind: 'http', description: 'Refunds', risk: 'destructive', approvers: ['role:owner:lead'], config: { method: 'post', url: `${env.url}/health/live` } })
    await env.request('PUT', `/v1/teams/${name}`, { leads: [`user:${name}-lead`], members: [`user:${name}-member`], models: [`${name}/*`], tools: [name] })
    await env.request('PUT', '/v1/access-settings', { separation: 'teams' })
    try {
      const key = (await env.request('POST', '/v1/keys', { principal: `user:${name}-member`, roles: ['external'] })).secret
      await env.request('POST', '/jobs/daily/v1/chat/completions', { model: `${name}/large`, messages: [{ role: 'user', content: QUESTION }] }, key)
      await env.request('DELETE', '/jobs/daily', undefined, key)
      const { run } = await env.request('POST', `/v1/tools/${name}/call`, { arguments: { order: '4711' } }, key)
      const page = await open('/runs', key)
      const runs = page.getByRole('region', { name: 'Runs' })
      await runs.getByText('Completed').waitFor()
      await page.getByRole('heading', { name: '1 active run' }).waitFor()
      await page.getByText('The list hides 1 active run of chats').waitFor()
      await user.press(page, 'link', 'Runs or standalone calls are awaiting approval')
      await runs.getByText('Awaiting approval').waitFor()
      await user.press(page, 'link', 'Approvals')
      await page.getByText('No approvals are waiting for your decision.').waitFor()
      await user.press(page, 'link', 'List runs awaiting approval')
      await runs.getByText('Awaiting approval').waitFor()
      const call = await open(`/runs/${run}`, key)
      await user.press(call, 'button', 'Show the internal steps')
      const record = call.getByRole('region', { name: 'Input and history' })
      await record.getByText('Only the owners of this workflow can see its steps.').waitFor()
      await env.request('POST', `/v1/runs/${run}/cancel`, {})
    } finally {
      await env.request('PUT', '/v1/access-settings', { separation: 'off' })
    }
  },
}
