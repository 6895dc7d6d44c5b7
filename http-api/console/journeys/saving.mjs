// Journeys in which a colleague saves first, or a dialog with input is closed.
import assert from 'node:assert/strict'
import { assertAccessibleAtBothWidths, PHONE } from './accessibility.mjs'
import { until } from './environment.mjs'
import { startOpenAiStandIn } from './standIns.mjs'

const ASK = { id: 'ask', effect: 'ask', tools: ['shop.refund'], approvers: ['role:admin'] }
const DENY = { id: 'deny', effect: 'deny', tools: ['shop.refund'], when: 'arguments.amount > 5000' }

const conflictOf = (page) => page.getByRole('dialog', { name: /in the meantime$/ })
const click = (within, name) => within.getByRole('button', { name, exact: true }).click()
const allClosed = (page) => until('the dialogs are closed', async () => (await page.getByRole('dialog').count()) === 0)

/** Makes the page fetch its data again, as it does when the user returns to its tab. */
async function refetch(page, path) {
  let isFetched = false
  void page.waitForResponse((it) => new URL(it.url()).pathname === path).then(() => (isFetched = true))
  await until('the page has fetched its data again', async () => {
    await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange', { bubbles: true })))
    return isFetched
  })
}

async function assertInSight(page, button) {
  const { y, height } = await button.boundingBox()
  assert.ok(y >= 0 && y + height <= page.viewportSize().height, `The button lies at ${y}.`)
}

export const savingJourneys = {
  async 'Enforce shows a colleague’s rule and keeps it'({ env, open, name }) {
    const path = `/v1/policies/${name}`
    const colleague = await env.request('POST', '/v1/keys', { principal: 'user:grace', roles: ['admin'] })
    await env.request('PUT', path, { mode: 'shadow', rules: [ASK] })
    const page = await open('/policies')
    await click(page, 'Enforce …')
    await env.request('PUT', path, { mode: 'shadow', rules: [ASK, DENY] }, colleague.secret)
    await click(page, 'Enforce')

    await conflictOf(page).getByText(DENY.when).waitFor()
    await conflictOf(page)
      .getByText(/grace saved a change/i)
      .waitFor()
    await assertAccessibleAtBothWidths(page, 'conflict')
    await click(conflictOf(page), 'Cancel')
    await page.getByRole('alert').getByText('Nothing was saved').waitFor()
    assert.equal((await env.request('GET', path)).mode, 'shadow')

    await click(page, 'Enforce')
    await click(conflictOf(page), 'Save both changes')
    await allClosed(page)
    const { mode, rules } = await env.request('GET', path)
    assert.deepEqual([mode, rules.map(({ id }) => id)], ['enforce', ['ask', 'deny']])
    await env.request('DELETE', path)
  },

  async 'a form keeps its input and its version, and replaces a change only on request'({ env, open, name }) {
    const path = `/v1/agents/${name}`
    const agent = { model: 'scripted/x', instructions: 'Be brief.' }
    await env.request('PUT', path, agent)
    const page = await open(`/agents/${name}`)
    await click(page, 'Edit …')
    await page.getByLabel(/^Instructions/).fill('Be kind.')
    await env.request('PUT', path, { ...agent, instructions: 'Never promise a refund.', role: 'Clerk' })
    await refetch(page, path)
    await click(page, 'Save')

    await conflictOf(page).getByText('Never promise a refund.').waitFor()
    await conflictOf(page).getByText('You changed this too').waitFor()
    await assertAccessibleAtBothWidths(page, 'conflict-replaces')
    await page.keyboard.press('Escape')
    await page.getByRole('alert').getByText('Nothing was saved').waitFor()
    assert.equal(await page.getByLabel(/^Instructions/).inputValue(), 'Be kind.')
    assert.equal((await env.request('GET', path)).instructions, 'Never promise a refund.')

    await click(page, 'Save')
    await click(conflictOf(page), 'Replace their change')
    await allClosed(page)
    const { instructions, role } = await env.request('GET', path)
    assert.deepEqual([instructions, role], ['Be kind.', 'Clerk'])

    await page.reload()
    await click(page, 'Delete …')
    await env.request('PUT', path, agent)
    await click(page, 'Delete')
    await click(conflictOf(page), 'Delete anyway')
    await page.waitForURL('**/agents')
    await assert.rejects(env.request('GET', path), /404/)
  },

  async 'a dialog asks before it discards input, and a new resource replaces none'({ env, open, name }) {
    const page = await open('/agents')
    const question = page.getByRole('alertdialog', { name: 'Discard your changes?' })
    const instructions = page.getByLabel(/^Instructions/)
    await click(page, 'New agent …')
    await instructions.fill('Undone')
    await instructions.fill('')
    await page.keyboard.press('Escape')
    await allClosed(page)

    await click(page, 'New agent …')
    await instructions.fill('Answer in German.')
    const closers = [() => page.keyboard.press('Escape'), () => page.mouse.click(5, 5), () => click(page, 'Cancel')]
    for (const close of closers) {
      await close()
      await click(question, 'Keep editing')
      assert.equal(await instructions.inputValue(), 'Answer in German.')
    }
    await assertAccessibleAtBothWidths(page, 'long-dialog')
    await page.setViewportSize(PHONE)
    await assertInSight(page, page.getByRole('button', { name: 'Save', exact: true }))

    await env.request('PUT', `/v1/agents/${name}`, { model: 'scripted/x', instructions: 'Theirs' })
    await page.getByLabel(/^Name/).fill(name)
    await page.getByRole('combobox', { name: /^Model/ }).fill('scripted/x')
    await page.keyboard.press('Tab')
    await click(page, 'Save')
    await page.getByRole('alert').getByText('already exists').waitFor()
    await assertInSight(page, page.getByRole('alert'))
    assert.equal((await env.request('GET', `/v1/agents/${name}`)).instructions, 'Theirs')

    await page.keyboard.press('Escape')
    await question.waitFor()
    await assertAccessibleAtBothWidths(page, 'discard')
    await click(question, 'Discard')
    await allClosed(page)
  },

  async 'a pasted key does not replace a colleague’s newer one without a question'({ env, open, name }) {
    const [provider, secret] = [`/v1/providers/${name}`, `/v1/secrets/${name}`]
    await env.request('PUT', secret, { value: 'the-first-key' })
    await env.request('PUT', provider, {
      kind: 'openai',
      baseUrl: await startOpenAiStandIn('my-own-key', ['small']),
      apiKeySecret: name,
    })
    const page = await open('/providers')
    const isRead = page.waitForResponse((it) => new URL(it.url()).pathname === secret)
    await click(page.getByRole('row', { name: new RegExp(`^${name}\\b`) }), 'Edit …')
    await isRead
    await page.getByLabel(/^API key/).fill('my-own-key')
    await env.request('PUT', secret, { value: 'their-newer-key' })
    const versions = () => Promise.all([provider, secret].map(async (it) => (await env.request('GET', it)).version))
    const before = await versions()

    await click(page, 'Save and test')
    await click(conflictOf(page), 'Cancel')
    await page.getByRole('alert').getByText('Nothing was saved').waitFor()
    assert.deepEqual(await versions(), before)

    await click(page, 'Save and test')
    await click(conflictOf(page), 'Replace their change')
    await allClosed(page)
    assert.equal((await env.request('GET', secret)).version, '3')
    await env.request('DELETE', provider)
    await env.request('DELETE', secret)
  },

  async 'the editor does not publish over a version with another number'({ env, open, name }) {
    await env.workflow(name, ['first: { set: { a: 1 } }'])
    const page = await open(`/workflows/default/${name}`)
    await click(page, 'Add a step after First')
    await page.getByRole('menuitem', { name: 'Wait for a duration', exact: true }).click()
    await page.getByRole('button', { name: /^Publish …/ }).click()
    await page.getByRole('dialog').waitFor()
    await env.workflow(name, ['first: { set: { a: 2 } }'], '1.0.1')
    await click(page, 'Publish')

    await page.getByRole('alert').getByText('a version that your draft does not contain').waitFor()
    await assertAccessibleAtBothWidths(page, 'publish-overtaken')
    assert.equal((await env.request('GET', `/v1/workflows/default/${name}`)).items.length, 2)
    await click(page.getByRole('dialog'), 'Merge …')
    await page.getByText('Changes in version 1.0.1').waitFor()
  },
}
