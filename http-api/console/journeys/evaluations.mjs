// Journeys that fill and edit a suite, and resume and delete its evaluations. The long tier runs them with the keyboard alone.
import assert from 'node:assert/strict'
import { assertAccessible, assertAccessibleAtBothWidths } from './accessibility.mjs'
import { until } from './environment.mjs'
import { startRefundShop } from './refundShop.mjs'
import { focusedStep } from './replays.mjs'
import { pick } from './suites.mjs'

const title = (page, name) => page.getByRole('heading', { level: 1, name }).waitFor()
const focusedButton = (page, name) => page.getByRole('button', { name }).and(page.locator(':focus')).waitFor()

/** Creates the agent `name`, and lets it refund each order in a session of its own. */
async function recordSessions(env, name, orders) {
  const shop = await startRefundShop(env, name)
  const agent = { model: `${name}/large`, instructions: 'You handle refunds for a shop.', tools: shop.tools }
  await env.request('PUT', `/v1/agents/${name}`, agent)
  for (const order of orders) {
    await env.request('POST', `/v1/agents/${name}/sessions/order-${order}/messages`, { content: `The kettle of order ${order} arrived broken. Write to customer@shop.example.` })
  }
  await until('the sessions are listed', async () => (await env.request('GET', `/v1/agents/${name}/sessions`)).items.length === orders.length)
  return { shop, agent }
}

async function evaluate(env, name, subject) {
  const { id } = await env.request('POST', `/v1/suites/${name}/evaluations`, { subject })
  return until('the evaluation ends', async () => {
    const evaluation = await env.request('GET', `/v1/evaluations/${id}`)
    return evaluation.status !== 'running' && evaluation
  })
}

export const evaluationJourneys = {
  async 'an agent’s page resolves a tool pattern, and Enter saves a session to a new suite'({ env, user, open, name }) {
    const { agent } = await recordSessions(env, name, [4711])
    await env.request('PUT', `/v1/agents/${name}`, { ...agent, tools: [`${name}.*`, 'nothing.*'] })
    const page = await open(`/agents/${name}?session=order-4711`)
    await page.locator('dl > div', { hasText: 'Allowed' }).getByRole('link', { name: `${name}.refund` }).waitFor()
    await page.locator('dl > div', { hasText: 'Matches no tool' }).getByText('nothing.*').waitFor()
    await user.press(page, 'button', 'Save to a suite …')
    await page.locator('[role=combobox]:focus').waitFor()
    await page.keyboard.type('discarded-')
    await page.getByRole('listbox').waitFor()
    await page.keyboard.press('Escape')
    await page.getByRole('listbox').waitFor({ state: 'hidden' })
    await page.keyboard.type(name)
    await page.getByRole('option', { name: `Use “${name}”` }).waitFor()
    await page.keyboard.press('Enter')
    await page.getByRole('listbox').waitFor({ state: 'hidden' })
    await page.keyboard.press('Enter')
    await page.getByText(`The suite ${name} has received 1 case.`).waitFor()
  },

  async 'the draft of a new agent is published, and its next draft is run with the crew that uses it'({ env, user, open, name }) {
    const agent = { model: 'scripted/x', script: [{ reply: 'The fence is green.' }] }
    await env.request('PUT', `/v1/agents/${name}/draft`, agent)
    const page = await open('/agents')
    await user.press(page, 'link', new RegExp(`^case ?${name.slice(4)}$`, 'i'))
    await page.getByText('This agent is not live').waitFor()
    await user.fill(page, 'Publish …', [], /^Publish$/)
    await page.getByText('The draft is now live as version 1.').waitFor()

    await env.request('PUT', `/v1/crews/${name}`, { members: [name], tasks: [{ name: 'paint', description: 'Paint it', member: name }] })
    const { id } = await env.request('POST', '/v1/runs', { workflow: { namespace: 'crews', name }, input: { topic: 'The fence' } })
    await env.ended(id)
    await env.request('POST', `/v1/suites/${name}/cases`, { runs: [id] })
    await env.request('PUT', `/v1/crews/${name}/required-suite`, { suite: name })
    await env.request('PUT', `/v1/agents/${name}/draft`, { ...agent, instructions: 'Be brief.' })
    await page.reload()
    await page.getByRole('button', { name: `Run ${name} with this draft …` }).waitFor()
    await assertAccessibleAtBothWidths(page, 'member-draft')
    await user.press(page, 'button', 'Run against a suite …')
    await user.press(page, 'button', 'Start evaluation')
    await title(page, '1 of 1 trial passed')
    await user.press(page, 'link', 'Open the member’s draft')
    await page.getByText('The draft can be published.').waitFor()
  },

  async 'a suite from the console reviews texts, which a person and a judge then decide'({ env, user, open, name }) {
    const { agent } = await recordSessions(env, name, [4712])
    const page = await open(`/agents/${name}?session=order-4712`)
    await user.press(page, 'button', 'Save to a suite …')
    await pick(page, 'Suite', name)
    await user.press(page, 'button', /^Save$/)
    await page.getByText('has received 1 case.').waitFor()
    await env.request('PUT', `/v1/agents/${name}/draft`, { ...agent, instructions: `${agent.instructions} Round up.` })
    const { id } = await evaluate(env, name, { kind: 'agent', name })
    await page.goto(`${env.url}/evaluations/${id}`)
    await title(page, '0 of 1 trial passed, and 1 is undecided')
    await assertAccessibleAtBothWidths(page, 'evaluation-undecided')

    await user.press(page, 'link', new RegExp(`^${name}.order-4712`))
    await title(page, 'The replay is undecided')
    const mail = page.getByRole('listitem', { name: `${name}.mail: body` })
    await mail.locator('mark', { hasText: 'sorry' }).waitFor()
    await assertAccessibleAtBothWidths(page, 'trial-undecided')
    await mail.getByRole('textbox').fill('The apology comes too early.')
    await mail.getByRole('button', { name: 'Different' }).press('Enter')
    await mail.getByText('The apology comes too early.').waitFor()
    await page.getByText('The trial did not pass.').waitFor()
    await focusedButton(page, /^Different$/)
    await mail.getByRole('button', { name: 'Undo' }).press('Enter')
    await title(page, 'The replay is undecided')

    await user.press(page, 'button', 'Ask a judge …')
    await pick(page, 'Judge', `${name}/small`)
    await user.press(page, 'button', /^Ask$/)
    await mail.getByText(`In the opinion of the model ${name}/small`).waitFor()
    await page.getByRole('dialog').waitFor({ state: 'hidden' })
    await assertAccessibleAtBothWidths(page, 'trial-judged')
    await user.press(page, 'link', 'Open the evaluation')
    await title(page, /^1 of 1 trial passed$/)

    await page.goto(`${env.url}/suites/${name}`)
    await user.press(page, 'button', 'Edit checks …')
    await user.write(page, /^Excluded arguments/, `${name}.refund:/reason`)
    await assertAccessible(page, 'suite-texts')
    await user.press(page, 'button', /^Save$/)
    await page.getByText(`Excluded from the comparison: ${name}.refund:/reason.`).waitFor()
  },

  async 'the keys N and P move between the differences of a replay'({ env, open, name }) {
    const shop = await startRefundShop(env, name)
    await shop.runAgent(name, 4711)
    const { id } = await shop.runAgent(`${name}-replay`, 4711, { replay: name }, 'You handle refunds for a shop. Round up.')
    const page = await open(`/runs/${id}`)
    await page.getByRole('link', { name: 'Compare with the recording' }).press('Enter')
    await focusedStep(page, /refund effect/)
    await page.keyboard.press('n')
    await focusedStep(page, /mail effect/)
    await page.keyboard.press('p')
    await focusedStep(page, /refund effect/)
  },

  async 'cases are added by a search, and a check of an unknown tool is saved with a warning'({ env, user, open, name }) {
    const { shop } = await recordSessions(env, name, [4711, 4712])
    await shop.runAgent(`${name}-4713`, 4713)
    await until('the job is listed as ended', async () => (await env.request('GET', `/v1/runs?q=${name}-4713&status=completed`)).items.length)
    await env.request('PUT', `/v1/suites/${name}`, {})
    const page = await open(`/suites/${name}`)
    await user.press(page, 'button', 'Add cases …')
    await user.write(page, /^Search/, `${name}-no-such-job`)
    await user.press(page, 'button', /^Save$/)
    await page.getByRole('dialog').getByRole('alert').waitFor()
    await user.write(page, /^Search/, `${name}-4713`)
    await user.press(page, 'button', /^Save$/)
    await page.getByText('has received 1 case.').waitFor()
    await user.press(page, 'button', 'Close')
    await focusedButton(page, 'Add cases …')
    await user.press(page, 'button', 'Add cases …')
    await user.choose(page, /^Source/, 'Sessions of an agent')
    await user.write(page, /^Agent/, name, page.getByRole('dialog'))
    await assertAccessibleAtBothWidths(page, 'add-cases')
    await user.press(page, 'button', /^Save$/)
    await page.getByText('has received 2 cases.').waitFor()
    await user.press(page, 'button', 'Close')
    await page.getByRole('heading', { name: '3 cases' }).waitFor()
    await page.getByRole('row', { name: new RegExp(`4712.*Session of ${name}`) }).waitFor()

    await user.press(page, 'button', 'Edit checks …')
    await user.press(page, 'button', 'Add check')
    await user.write(page, /^Tool/, `${name}.refnud`, page.getByRole('dialog'))
    await user.press(page, 'button', /^Save$/)
    await page.getByRole('dialog').getByRole('listitem').filter({ hasText: `${name}.refnud` }).waitFor()
    await focusedButton(page, 'Close')
    await assertAccessible(page, 'suite-warning')
  },

  async 'a stand-in from the form answers a call that the recording lacks'({ env, user, open, name }) {
    const { shop, agent } = await recordSessions(env, name, [4711])
    const { added: [saved] } = await env.request('POST', `/v1/suites/${name}/cases`, { search: { agent: name } })
    const page = await open(`/suites/${name}`)
    await user.press(page, 'button', /^Edit …$/)
    await user.press(page, 'button', 'Add stand-in')
    await user.write(page, /^Tool/, `${name}.refund`, page.getByRole('dialog'))
    await user.press(page, 'button', 'Match an argument')
    await user.write(page, /^Argument/, 'amount')
    await user.write(page, /^Value/, '43')
    await user.write(page, /^Result/, '{"receipt": "R-77"')
    await user.press(page, 'button', /^Save$/)
    await page.getByRole('alert').getByText('“Result” of stand-in 1 is not valid JSON').waitFor()
    await user.write(page, /^Result/, '{"receipt": "R-77"}')
    await assertAccessibleAtBothWidths(page, 'stand-ins')
    await user.press(page, 'button', /^Save$/)
    await page.getByRole('dialog').waitFor({ state: 'hidden' })
    const standIns = async () => (await env.request('GET', `/v1/suites/${name}/cases/${saved.name}`)).standIns
    assert.deepEqual(await standIns(), [{ tool: `${name}.refund`, arguments: { amount: 43 }, result: { receipt: 'R-77' } }])

    await env.request('PUT', `/v1/agents/${name}`, { ...agent, instructions: `${agent.instructions} Round up.` })
    const { id } = await evaluate(env, name, { kind: 'agent', name, version: 'live' })
    await page.goto(`${env.url}/evaluations/${id}`)
    await user.press(page, 'link', new RegExp(`^${saved.name}`))
    const step = await focusedStep(page, /refund effect.*First divergence/)
    await step.getByText('Answered by a stand-in').waitFor()
    await step.getByText('Result', { exact: true }).last().press('Enter')
    await page.getByText('R-77').waitFor()
    assert.equal(shop.requests.length, 3)

    await page.goto(`${env.url}/suites/${name}`)
    await user.press(page, 'button', /^Edit …$/)
    await user.press(page, 'button', 'Remove stand-in 1')
    await focusedButton(page, 'Add stand-in')
    await user.press(page, 'button', /^Save$/)
    await page.getByRole('dialog').waitFor({ state: 'hidden' })
    assert.deepEqual(await standIns(), [])
  },

  async 'an interrupted evaluation is resumed, and is deleted once no requirement depends on it'({ env, user, open, name }) {
    const { shop } = await recordSessions(env, name, [4711, 4712])
    await env.request('POST', `/v1/suites/${name}/cases`, { search: { agent: name } })
    const createKey = () => env.request('POST', '/v1/keys', { principal: `user:${name}`, roles: ['admin'] })
    const [revoked, current] = [await createKey(), await createKey()]
    const release = shop.holdModel()
    const { id } = await env.request('POST', `/v1/suites/${name}/evaluations`, { subject: { kind: 'agent', name, version: 'live' }, parallelism: 1 }, revoked.secret)
    await env.request('DELETE', `/v1/keys/${revoked.id}`)
    await until('the evaluation is interrupted', async () => (await env.request('GET', `/v1/evaluations/${id}`)).status === 'interrupted').finally(release)

    const other = await open(`/evaluations/${id}`)
    await other.getByText('who started it, can resume it.').waitFor()
    await other.getByRole('button', { name: 'Cancel evaluation …' }).waitFor()
    assert.equal(await other.getByRole('button', { name: /^(Resume|Delete …)$/ }).count(), 0)
    const page = await open(`/evaluations/${id}`, current.secret)
    await title(page, 'The evaluation was interrupted')
    await page.getByRole('row', { name: /Interrupted|Not started/ }).first().waitFor()
    await page.locator('nav [data-current]', { hasText: 'Build' }).waitFor()
    await assertAccessibleAtBothWidths(page, 'evaluation-interrupted')
    await user.press(page, 'button', 'Resume')
    await title(page, '2 of 2 trials passed')
    await page.locator('h1 :focus').waitFor()
    assert.equal(shop.requests.length, 6)

    await env.request('PUT', `/v1/agents/${name}/required-suite`, { suite: name })
    await user.press(page, 'button', 'Delete …')
    await user.press(page, 'button', /^Delete$/)
    await page.getByRole('dialog').getByRole('alert').getByText('required suite').waitFor()
    await assertAccessible(page, 'evaluation-delete')
    await env.request('DELETE', `/v1/agents/${name}/required-suite`)
    await user.press(page, 'button', /^Delete$/)
    await page.getByText('The suite has not been evaluated yet.').waitFor()
    await page.goBack()
    await title(page, /not found/i)
  },
}
