// Crews are built and followed, mailboxes steered, memories corrected.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { until } from './world.mjs'

const parrot = (world, name) => world.ask('PUT', `/v1/agents/${name}`, { model: 'scripted/x', script: [{ reply: 'Done: {{message}}' }] })

async function paused(world, name, messages) {
  const mailbox = `/v1/agents/${name}/sessions/desk/mailbox`
  await parrot(world, name)
  await world.ask('POST', mailbox, { action: 'pause' })
  for (const message of messages) {
    await world.ask('POST', '/v1/runs', { workflow: { namespace: 'signalbox', name: 'ask-agent' }, input: { agent: name, session: 'desk', message } })
    await until('it waits', async () => (await world.ask('GET', mailbox)).messages.at(-1)?.message === message, 30_000)
  }
  return `/agents/${name}?session=desk`
}

/** Pages with something on them, by name. */
export async function crewPages(world) {
  const example = (file) => JSON.parse(readFileSync(`../../examples/crews/${file}.json`, 'utf8'))
  for (const [crew, agents] of Object.entries({ 'code-review': ['security', 'maintainer', 'tester'], research: ['editor', 'scout', 'sceptic'] })) {
    for (const agent of agents) await world.ask('PUT', `/v1/agents/${agent}`, example(`${crew}/agents/${agent}`))
    await world.ask('PUT', `/v1/crews/${crew}`, example(`${crew}/crew`))
  }
  const { id } = await world.ask('POST', '/v1/runs?wait=PT30S', { workflow: { namespace: 'crews', name: 'code-review' }, input: { topic: 'Review the change to app.py' } })
  await world.ask('POST', '/v1/memory/agent:scout', { items: [{ text: 'Reports are due on Monday.', about: 'reports', trust: 'trusted' }, { text: 'Reports are due on Friday.', about: 'reports' }] })
  return { crews: '/crews', crew: '/crews/research', conversation: `/runs/${id}`, memory: '/memory', mailbox: await paused(world, 'clerk', ['File the invoice', 'Order paper']) }
}

export const teaming = {
  async 'a crew is built without code, followed live, and answered by a person'({ world, hands, open, name }) {
    await parrot(world, name)
    const page = await open('/crews')
    await hands.press(page, 'link', 'New crew')
    await hands.write(page, /^Name/, name)
    await page.getByRole('option', { name, exact: true }).waitFor({ state: 'attached' })
    await hands.choose(page, 'Who else', name)
    await hands.press(page, 'button', 'Add the member')
    await hands.choose(page, 'Who else', 'A person')
    await hands.write(page, 'Their user name', 'carol')
    await hands.press(page, 'button', 'Add the member')
    for (const [i, who] of ['carol', name].entries()) {
      await hands.press(page, 'button', 'Add a task')
      await hands.write(page, new RegExp(`^Task ${i + 1}`), ['Which colour?', 'Paint it'][i])
      await hands.choose(page, `Who does task ${i + 1}`, who)
    }
    await hands.press(page, 'button', 'Keep the crew')
    await page.locator('[data-step="task2"]').waitFor()
    await hands.fill(page, 'Start …', [[/^What it is to do/, 'The fence']], 'Start it')
    const question = await page.getByRole('link', { name: 'Decide' }).getAttribute('href')
    await hands.fill(page, 'Say something …', [[/^Your words/, '<b>Quickly</b>']], 'Say it')
    await page.getByText('<b>Quickly</b>').waitFor()
    const hers = await open(question, world.carol)
    await hands.write(hers, /^Your answer/, 'Green')
    await hands.press(hers, 'button', 'Send the answer')
    for (const said of ['Green', 'Done: Paint it']) await page.locator('ol[aria-live]').getByText(said).waitFor()
  },

  async 'messages in a mailbox are dropped, edited and let through'({ world, hands, open, name }) {
    const page = await open(await paused(world, name, ['first', 'second', 'third']))
    await hands.fill(page, 'Drop …', [], 'Drop it')
    await page.reload()
    await hands.fill(page, 'Edit …', [[/^Its words/, 'changed']], 'Keep it')
    await page.reload()
    await hands.press(page, 'button', 'Let this one through')
    await page.getByText('Done: changed').waitFor()
    await hands.press(page, 'button', 'Let it go on')
    await page.getByText('Done: third').waitFor()
    assert.equal(await page.getByText(/^Done: /).count(), 2)
    await hands.press(page, 'button', 'Pause')
    await page.getByText('The mailbox is paused').waitFor()
  },

  async 'a memory is found, corrected and forgotten'({ world, hands, open, name }) {
    await world.ask('POST', `/v1/memory/agent:${name}`, { items: [{ text: 'The dog is called Rex' }, { text: 'Lunch is at noon' }] })
    const page = await open(`/memory?scope=agent:${name}`)
    await hands.write(page, 'Look for', 'name of the pet')
    await hands.press(page, 'button', 'Search')
    await page.getByRole('row').nth(1).getByText('Rex').waitFor()
    await hands.fill(page, 'Correct …', [[/^Text/, 'The dog is called Max']], 'Keep it')
    await page.reload()
    await page.getByText('corrected since').waitFor()
    await hands.fill(page, 'Forget …', [], 'Forget it')
    assert.deepEqual((await world.ask('GET', `/v1/memory/agent:${name}`)).items.map(({ text }) => text), ['Lunch is at noon'])
  },
}
