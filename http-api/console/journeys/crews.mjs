// Journeys for crews, mailboxes and memory.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { assertAccessible, assertAccessibleAtBothWidths } from './accessibility.mjs'
import { until } from './environment.mjs'
import { runLongCrew } from './longCrew.mjs'
import { serve } from './standIns.mjs'

const turnsOf = (page) => page.getByRole('list', { name: 'Transcript' }).locator('> li > details > summary')

/** Returns whether the header of the turns and the last turn are both in the window. */
const fitsWindow = async (page) => {
  const [top, last] = [await page.getByText('Progress', { exact: true }).boundingBox(), await turnsOf(page).last().boundingBox()]
  return top.y >= 0 && last.y + last.height <= page.viewportSize().height
}

const parrot = (env, name) => env.request('PUT', `/v1/agents/${name}`, { model: 'scripted/x', script: [{ reply: 'Done: {{message}}' }] })

async function paused(env, name, messages) {
  const mailbox = `/v1/agents/${name}/sessions/inbox/mailbox`
  await parrot(env, name)
  await env.request('POST', mailbox, { action: 'pause' })
  for (const message of messages) {
    await env.request('POST', '/v1/runs', { workflow: { namespace: 'signalbox', name: 'ask-agent' }, input: { agent: name, session: 'inbox', message } })
    await until('the message is queued', async () => (await env.request('GET', mailbox)).messages.at(-1)?.message === message, 30_000)
  }
  return `/agents/${name}?session=inbox`
}

/** Creates sample data and returns the paths of the pages that show it. */
export async function crewPages(env) {
  const example = (file) => JSON.parse(readFileSync(`../../examples/crews/${file}.json`, 'utf8'))
  for (const [crew, agents] of Object.entries({ 'code-review': ['security', 'maintainer', 'tester'], research: ['editor', 'scout', 'sceptic'] })) {
    for (const agent of agents) await env.request('PUT', `/v1/agents/${agent}`, example(`${crew}/agents/${agent}`))
    await env.request('PUT', `/v1/crews/${crew}`, example(`${crew}/crew`))
  }
  const { id } = await env.request('POST', '/v1/runs?wait=PT30S', { workflow: { namespace: 'crews', name: 'code-review' }, input: { topic: 'Review the change to app.py' } })
  await env.request('POST', '/v1/memory/agent:scout', { items: [{ text: 'Reports are due on Monday.', about: 'reports', trust: 'trusted' }, { text: 'Reports are due on Friday.', about: 'reports' }] })
  return { crews: '/crews', crew: '/crews/research', conversation: `/runs/${id}`, memory: '/memory', mailbox: await paused(env, 'clerk', ['File the invoice', 'Order paper']) }
}

export const crewJourneys = {
  async 'a crew is built without code, followed live, and answered by a person'({ env, user, open, name }) {
    await parrot(env, name)
    const page = await open('/crews')
    await user.press(page, 'link', 'New crew')
    await user.write(page, /^Name/, name)
    await page.getByRole('option', { name, exact: true }).waitFor({ state: 'attached' })
    await user.choose(page, 'New member', name)
    await user.press(page, 'button', 'Add member')
    await user.choose(page, 'New member', 'A person')
    await user.write(page, 'User name', 'carol')
    await user.press(page, 'button', 'Add member')
    for (const [i, who] of ['carol', name].entries()) {
      await user.press(page, 'button', 'Add task')
      await user.write(page, new RegExp(`^Task ${i + 1}`), ['Which colour?', 'Paint it'][i])
      await user.choose(page, `Assignee of task ${i + 1}`, who)
    }
    await user.press(page, 'button', 'Save crew')
    await user.fill(page, 'Start …', [[/^Topic/, 'The fence']], 'Start run')
    await page.getByRole('row', { name: /Paint it.*Not started/ }).waitFor()
    const question = await page.getByRole('link', { name: 'Review request' }).getAttribute('href')
    await user.fill(page, 'Send message …', [[/^Message/, '<b>Quickly</b>']], /^Send$/)
    await page.getByText('<b>Quickly</b>').waitFor()
    const hers = await open(question, env.carol)
    await user.write(hers, /^Your answer/, 'Green')
    await user.press(hers, 'button', 'Send answer')
    for (const said of ['Green', 'Done: Paint it']) await page.locator('ol[aria-live]').getByText(said).waitFor()
  },

  async 'a conversation of thirty turns fits one screen, and each turn unfolds'({ env, user, open, name }) {
    const run = await runLongCrew(env, name)
    const page = await open(`/runs/${run.id}`)
    const turns = turnsOf(page)
    await turns.filter({ hasText: /Rotterdam had the most.*\$0\.\d+/ }).waitFor()
    assert.equal(await turns.count(), 31, 'The topic is followed by thirty turns.')
    assert.ok(await fitsWindow(page), 'The turns do not fit the window.')
    assert.match(await turns.nth(3).textContent(), /^4 lead to browser Open the logistics portal.* Advancing \$0\.\d+$/)
    assert.match(await turns.nth(4).textContent(), /^5 browser to lead I opened Reports\./)
    await page.getByText('Stalled in turns 12 and 18.').waitFor()
    await page.getByText(`$${(run.usage.costMicros / 1e6).toFixed(4)} in all.`).waitFor()
    assert.deepEqual((await page.getByRole('table', { name: 'Cost by member' }).locator('td:first-child').allInnerTexts()).toSorted(), ['browser', 'coder', 'files', 'lead', 'terminal'])

    await page.setViewportSize({ width: 1366, height: 768 })
    await turns.last().evaluate((line) => line.scrollIntoView({ block: 'end' }))
    assert.ok(await fitsWindow(page), 'The turns do not fit a small window.')
    await user.reach(page, /^15 coder to lead/)
    await page.keyboard.press('Enter')
    await page.getByRole('list', { name: 'Turn of coder' }).locator('pre').getByText('read_csv').waitFor()
    await assertAccessibleAtBothWidths(page, 'crew-turns')
    await page.getByRole('button', { name: 'Unfold all' }).click()
    await turns.last().scrollIntoViewIfNeeded()
    assert.ok(await page.evaluate(() => scrollY > 2 * innerHeight))
    assert.ok((await page.getByText('Progress', { exact: true }).first().boundingBox()).y >= 0, 'The header has scrolled away.')
  },

  async 'a late message is marked, and a run is continued from a turn after a warning about its writes'({ env, user, open, name }) {
    let payments = 0
    const url = await serve(() => [200, { number: ++payments }])
    await env.request('PUT', `/v1/tools/${name}.pay`, { kind: 'http', description: 'Pays', risk: 'write', config: { method: 'post', url } })
    await env.request('PUT', `/v1/agents/${name}-payer`, { model: 'scripted/x', tools: [`${name}.pay`], script: [{ tool: `${name}.pay`, arguments: {} }, { reply: 'Paid.' }] })
    await parrot(env, name)
    const tasks = [['order', name], ['pay', `${name}-payer`], ['sign', 'carol']].map(([task, member]) => ({ name: task, member, description: `Please ${task}.` }))
    await env.request('PUT', `/v1/crews/${name}`, { members: [name, `${name}-payer`, { person: 'user:carol' }], tasks })
    const question = (id) => until('carol is asked', async () => (await env.request('GET', `/v1/runs/${id}`)).waitingFor.find(({ kind }) => kind === 'approval')?.id, 30_000)
    const { id } = await env.request('POST', '/v1/runs', { workflow: { namespace: 'crews', name }, input: { topic: 'Paper' } })
    const approval = await question(id)
    const page = await open(`/runs/${id}`)
    await env.request('POST', `/v1/runs/${id}/conversations/main`, { text: 'Do not sign.' })
    await turnsOf(page).getByText('Do not sign.').waitFor()
    assert.equal(await page.getByText('Never read').count(), 0)
    await env.request('POST', `/v1/approvals/${approval}/decisions`, { decision: 'approve', reason: 'Signed.' }, env.carol)
    await turnsOf(page).filter({ hasText: /Do not sign\. Never read/ }).waitFor()

    await turnsOf(page).getByText('Paid.').click()
    await user.press(page, 'button', 'Continue from here …')
    await page.getByText('This run wrote nothing after this turn.').waitFor()
    await page.keyboard.press('Escape')
    await turnsOf(page).getByText('Paid.').click()
    await turnsOf(page).getByText('Done: Please order.').click()
    await user.press(page, 'button', 'Continue from here …')
    await page.getByRole('dialog').getByText(`${name}.pay`).waitFor()
    assert.ok(await page.getByRole('button', { name: 'Start new run' }).isDisabled())
    await assertAccessible(page, 'crew-continue')
    await env.request('PUT', `/v1/agents/${name}`, { model: 'scripted/x', script: [{ reply: 'Ordered again.' }] })
    await page.getByLabel('The new run may make these writes again').check()
    await user.press(page, 'button', 'Start new run')
    await page.waitForURL((it) => !it.pathname.endsWith(id))
    const fork = page.url().split('/').at(-1)
    await question(fork)
    await turnsOf(page).getByText('Paid.').waitFor()
    assert.deepEqual((await env.request('GET', `/v1/runs/${fork}/conversations/main`)).items.map(({ text }) => text), ['Paper', 'Done: Please order.', 'Paid.'])
    assert.equal(payments, 2)
    await env.request('POST', `/v1/runs/${fork}/cancel`, {})
  },

  async 'a crew that is stopped says so, and continues with a higher limit'({ env, user, open, name }) {
    await parrot(env, name)
    const tasks = ['sand', 'paint'].map((task) => ({ name: task, member: name, description: `Please ${task}.` }))
    const define = (limits) => env.request('PUT', `/v1/crews/${name}`, { members: [name], tasks, ...limits })
    const run = async () => (await env.ended((await env.request('POST', '/v1/runs', { workflow: { namespace: 'crews', name }, input: { topic: 'The fence' } })).id)).id
    await define({ maxTurns: 1 })
    const page = await open(`/runs/${await run()}`)
    await page.getByRole('heading', { level: 1, name: /was stopped before it had finished/ }).waitFor()
    // The sentence stands below the heading, and again in the result, which loads later.
    await page.getByText('The crew was stopped because it reached its limit of turns. “Paint” was left undone.', { exact: true }).nth(1).waitFor()
    await page.getByRole('row', { name: /^Paint.*Not done/ }).waitFor()
    await define({ maxTurns: 1, onLimit: 'fault' })
    const id = await run()
    await define({ maxTurns: 2, onLimit: 'fault' })
    await page.goto(`${env.url}/runs/${id}`)
    await user.press(page, 'button', 'Retry with a higher limit …')
    await page.getByText(/It will use the limits of version/).waitFor()
    await user.press(page, 'button', 'Continue run')
    await page.getByRole('heading', { level: 1, name: /completed/ }).waitFor()
    await turnsOf(page).getByText('Done: Please paint.').waitFor()
    assert.equal(await turnsOf(page).count(), 3)
  },

  async 'messages in a mailbox are dropped, edited and delivered'({ env, user, open, name }) {
    const page = await open(await paused(env, name, ['first', 'second', 'third']))
    await user.fill(page, 'Drop …', [], 'Drop message')
    await page.reload()
    await user.fill(page, 'Edit message …', [[/^Message text/, 'changed']], 'Save')
    await page.reload()
    await user.press(page, 'button', 'Deliver now')
    await page.getByText('Done: changed').waitFor()
    await user.press(page, 'button', 'Resume')
    await page.getByText('Done: third').waitFor()
    assert.equal(await page.getByText(/^Done: /).count(), 2)
    await user.press(page, 'button', 'Pause')
    await page.getByText('Mailbox (paused)').waitFor()
  },

  async 'a memory is found, edited and deleted'({ env, user, open, name }) {
    await env.request('POST', `/v1/memory/agent:${name}`, { items: [{ text: 'The dog is called Rex' }, { text: 'Lunch is at noon' }] })
    const page = await open(`/memory?scope=agent:${name}`)
    await user.write(page, 'Query', 'name of the pet')
    assert.equal(await page.getByLabel('Query').inputValue(), 'name of the pet')
    await user.press(page, 'button', 'Search')
    await page.getByRole('row').nth(1).getByText('Rex').waitFor()
    await user.fill(page, 'Edit …', [[/^Text/, 'The dog is called Max']], 'Save')
    const listed = await open(`/memory?scope=agent:${name}`)
    await listed.getByText('superseded').waitFor()
    await user.fill(listed, 'Delete …', [], /^Delete$/)
    assert.deepEqual((await env.request('GET', `/v1/memory/agent:${name}`)).items.map(({ text }) => text), ['Lunch is at noon'])
  },
}
