// Journeys for crews, mailboxes and memory.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { until } from './environment.mjs'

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
