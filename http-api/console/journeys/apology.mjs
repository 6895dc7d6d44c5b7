// A lead builds "draft, refund with an editable amount, mail" from the editor's menus alone.
import assert from 'node:assert/strict'
import { assertAccessible, assertAccessibleAtBothWidths } from './accessibility.mjs'
import { serve } from './standIns.mjs'

const DRAFT = 'We are sorry that your vase arrived broken.'

/** Creates a team with an agent and two tools. Returns the keys of its lead and of an approver, and the calls so far. */
async function createShop(env, name) {
  const received = []
  const url = await serve((request, body) => {
    received.push([request.url, body])
    return [200, { id: `${request.url.slice(1)}-1` }]
  })
  const tool = (verb, properties) =>
    env.request('PUT', `/v1/tools/${name}.${verb}`, {
      kind: 'http',
      description: `Sends a ${verb}`,
      risk: 'write',
      parameters: { type: 'object', required: Object.keys(properties), properties },
      config: { method: 'post', url: `${url}/${verb}` },
    })
  await tool('refund', { amount: { type: 'number' } })
  await tool('mail', { text: { type: 'string' }, refunded: { type: 'number' } })
  await env.request('PUT', `/v1/agents/${name}`, { model: 'scripted/x', script: [{ reply: DRAFT }] })
  await env.request('PUT', `/v1/teams/${name}`, {
    leads: [`user:${name}-lead`],
    tools: [`${name}.*`],
    models: ['scripted/*'],
  })
  const key = async (person, roles) =>
    (await env.request('POST', '/v1/keys', { principal: `user:${name}-${person}`, roles })).secret
  return { received, lead: await key('lead', ['member']), approver: await key('approver', ['finance', 'approver']) }
}

export const apologyJourneys = {
  async 'a lead builds a draft, a refund and a mail, which has the approved amount'({ env, user, open, name }) {
    const shop = await createShop(env, name)
    const page = await open('/workflows/new', shop.lead)
    const field = (label) => page.getByRole('textbox', { name: label, exact: true })
    async function add(kind, place, stepName) {
      await user.press(page, 'button', `Add a step ${place}`)
      await user.pick(page, kind)
      await page.getByRole('menu').waitFor({ state: 'hidden' })
      await page.locator('[data-step][aria-pressed=true]:focus').waitFor()
      await user.write(page, /^Name$/, stepName)
      await page.keyboard.press('Enter')
      await page.locator(`[data-step=${stepName}]`).waitFor()
    }
    async function insert(label, value) {
      await user.press(page, 'button', `Insert a value into ${label}`)
      await user.pick(page, value)
      await field(label).and(page.locator(':focus')).waitFor()
    }
    async function tick(label, option) {
      await page.getByRole('combobox', { name: label }).fill(option.slice(0, -1))
      await page.getByRole('option', { name: option, exact: true }).waitFor()
      await assertAccessible(page, 'editor-choices', { strict: true })
      await page.keyboard.press('ArrowDown')
      await page.keyboard.press('Enter')
      await page.keyboard.press('Escape')
      await page.getByRole('button', { name: `Remove ${option}`, exact: true }).waitFor()
    }

    await user.write(page, /^Name(?!space)/, `Apology ${name}`)
    await user.press(page, 'button', 'Create draft')
    const plus = page.getByRole('button', { name: 'Add a step at the start' })
    assert.equal(await plus.evaluate((it) => getComputedStyle(it).opacity), '1')
    await assertAccessible(page, 'editor-new')
    await page.getByRole('tab', { name: 'Inputs' }).click()
    await user.write(page, 'Name of a new input', 'amount')
    await user.press(page, 'button', 'Add input')

    await add('Call an agent', 'at the start', 'draft')
    await page.getByLabel(/^Agent/).selectOption(name)
    // A rename happens when its field is left, and must not take the focus from the next one.
    await user.write(page, /^Name$/, 'letter')
    await field('Message').click()
    await page.keyboard.press('ControlOrMeta+a')
    await page.keyboard.type('Write an apology.')
    await page.locator('[data-step=letter]').waitFor()
    assert.equal(await field('Message').inputValue(), 'Write an apology.')
    await user.write(page, /^Name$/, 'draft')
    await page.keyboard.press('Tab')
    await page.locator('[data-step=draft]').waitFor()
    await page
      .getByLabel(/^Agent/)
      .and(page.locator(':focus'))
      .waitFor()
    await add('Call a tool after approval', 'after Draft', 'refund')
    await page.getByLabel(/^Tool/).selectOption(`${name}.refund`)
    await insert('Amount', 'Input: amount')
    await page.getByText('but “amount” is text. Change its type to Number in the Inputs tab.').waitFor()
    await page.getByRole('tab', { name: 'Test' }).click()
    await user.write(page, /^Amount/, '900')
    await page.getByRole('tab', { name: 'Inputs' }).click()
    await user.choose(page, /^Type/, 'Number')
    await page.getByRole('tab', { name: 'Step' }).click()
    await tick(/^Approvers/, 'role:finance')
    await user.press(page, 'button', 'Remove role:admin')
    await tick(/^Arguments that the approver/, 'amount')

    await add('Call a tool', 'after Refund', 'mail')
    await page.getByLabel(/^Tool/).selectOption(`${name}.mail`)
    await user.press(page, 'button', 'Insert a value into Text')
    await page.getByRole('menuitem', { name: 'Refund: approved amount' }).waitFor()
    assert.equal(await page.getByRole('menuitem', { name: 'Input: amount' }).count(), 0)
    await assertAccessible(page, 'editor-values')
    await user.pick(page, 'Draft: message')
    await field('Text').and(page.locator(':focus')).waitFor()
    await page.keyboard.type(' We have refunded ')
    await insert('Text', 'Refund: approved amount')
    await insert('Refunded', 'Refund: approved amount')
    assert.equal(await field('Text').inputValue(), '‹Draft: message› We have refunded ‹Refund: approved amount›')
    await assertAccessibleAtBothWidths(page, 'editor-mail')

    await user.press(page, 'button', /^Draft/)
    await user.press(page, 'button', 'Delete step')
    await page.getByRole('dialog').getByText('The field “Text” of “Mail” uses a value from “Draft”.').waitFor()
    await assertAccessible(page, 'editor-refusal')
    await user.press(page, 'button', /^Close$/)
    await page.getByText('No errors').waitFor()

    await page.getByRole('tab', { name: 'Test' }).click()
    await user.press(page, 'button', 'Run test')
    await user.write(page, /^Message/, 'Sorry.')
    await user.press(page, 'button', 'Run test again')
    await user.choose(page, /^Decision at “Refund”/, 'Approved')
    await user.press(page, 'button', 'Run test again')
    await page.getByRole('group', { name: 'Result of “Refund”' }).waitFor()
    await user.press(page, 'button', 'Run test again')
    await page.getByText('Sorry. We have refunded 900').waitFor({ state: 'attached' })
    await assertAccessible(page, 'editor-test')

    await user.fill(page, /^Publish …/, [], /^Publish$/)
    await assertAccessible(page, 'editor-published')
    await user.press(page, 'link', /^Start …/)
    await page.getByRole('button', { name: /^Start version/ }).waitFor()
    await user.write(page, /^Amount/, '900')
    await user.press(page, 'button', /^Start version/)
    await page.waitForURL('**/runs/*')
    const run = new URL(page.url()).pathname.split('/').at(-1)

    const approver = await open('/approvals', shop.approver)
    await approver
      .getByRole('link', { name: new RegExp(`${name}.refund`) })
      .first()
      .click()
    // The list has opened its first request itself. That form is replaced when the link's page appears.
    await approver.locator('[data-chosen]').waitFor()
    await user.write(approver, 'Amount', '200')
    await user.press(approver, 'button', /^Approve(?! in advance)/)
    assert.equal((await env.ended(run)).status, 'completed')
    assert.deepEqual(shop.received, [
      ['/refund', { amount: 200 }],
      ['/mail', { text: `${DRAFT} We have refunded 200`, refunded: 200 }],
    ])

    await page.goto(`${env.url}/workflows/default/apology-${name}`)
    await user.press(page, 'button', /^Mail/)
    await user.press(page, 'button', 'Insert a value into Text')
    await page.getByRole('menuitem', { name: 'Refund: approved amount' }).getByText('For example: 200').waitFor()
    await page.getByRole('menuitem', { name: 'Refund: id' }).getByText('For example: refund-1').waitFor()
    await assertAccessible(page, 'editor-examples')
  },
}
