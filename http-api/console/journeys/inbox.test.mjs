// An officer clears 120 requests in a real browser. It needs a gateway of its own, so only the long tier runs it.
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { assertAccessible, assertAccessibleAtBothWidths, PHONE } from './accessibility.mjs'
import { browserPath, Environment, until } from './environment.mjs'
import { keyboard } from './input.mjs'
import { defineRefunds } from './refundRequests.mjs'

const skip = browserPath ? false : 'Chromium was not found. Install it, or set SIGNALBOX_CHROMIUM to its path.'
const REQUESTS = 120
const isRejected = (index) => index % 10 === 3

/** Makes the requests of a day, and returns their titles in the order in which the inbox must list them. */
async function fillInbox(env, firstOrder, refund) {
  const titles = []
  const review = await env.review(twentyFindings())
  for (let i = 1; i < REQUESTS; i++) titles.push(await refund(firstOrder + i, { isUrgent: i === REQUESTS - 1 }))
  await until(
    'all requests are listed',
    async () =>
      (await env.request('GET', '/v1/approvals?mine=true&count=true', undefined, env.carol)).total === REQUESTS,
  )
  return { review, titles: [titles.at(-1), review.title, ...titles.slice(0, -1)] }
}

function twentyFindings() {
  const line = (i) => `requests.get("https://partner-${i}.example.com/v1/customers/export", verify=False)`
  const file = (i) =>
    `diff --git a/sync/job_${i}.py b/sync/job_${i}.py\n--- a/sync/job_${i}.py\n+++ b/sync/job_${i}.py\n@@ -${i + 1} +${i + 1} @@\n-pass\n+${line(i)}\n`
  return Array.from({ length: 20 }, (_, i) => file(i)).join('')
}

const heading = (page, title) => page.getByRole('article').getByRole('heading', { name: title, exact: true })
const rows = (page, name = 'Pending approvals') => page.getByRole('navigation', { name }).getByRole('listitem')
const focusedButton = (page, name) => page.getByRole('button', { name, exact: true }).and(page.locator(':focus'))

/** Checks that the gateway has exactly the officer's decisions, and lists them latest first. */
async function assertDecided(env, titles) {
  const expected = titles.map((title, i) => `${isRejected(i) ? 'reject' : 'approve'} ${title}`).toReversed()
  const history = await until('the last decision is listed', async () => {
    const { items } = await env.request('GET', `/v1/approvals?decidedByMe=true&limit=${REQUESTS}`, undefined, env.carol)
    return items[0].title === titles.at(-1) && items
  })
  assert.deepEqual(
    history.map((it) => `${it.myVote.decision} ${it.title}`),
    expected,
  )
}

describe('the inbox in a browser', { skip }, () => {
  let env
  let refund
  before(async () => {
    env = await Environment.open()
    refund = await defineRefunds(env)
  })
  after(() => env?.close())

  async function open(context, key, path, options) {
    const page = await env.signedIn(key, options)
    context.after(async () => {
      await page.context().close()
      assert.deepEqual(page.errors, [])
    })
    await page.goto(env.url + path)
    return page
  }

  test('an officer clears 120 requests in a wide window, with the keyboard alone', async (context) => {
    const { review, titles } = await fillInbox(env, 1000, refund)
    const page = await open(context, env.carol, '/')
    await page.getByText('120 approvals are waiting for you').waitFor()
    await keyboard.press(page, 'link', /^Approvals.*120$/)
    await heading(page, titles[0]).waitFor()
    await rows(page)
      .first()
      .getByText(/(just now|ago), \d+ min left/)
      .waitFor()
    await assertAccessible(page, 'inbox')

    await page.keyboard.press('/')
    await page.keyboard.type('garcia w-111')
    await page.getByText('2 requests', { exact: true }).waitFor()
    assert.deepEqual(await rows(page).locator('b').allInnerTexts(), ['Refund order W-1119', 'Refund order W-1112'])
    await page.keyboard.press('Escape')
    await rows(page).nth(49).waitFor()
    for (const key of ['Tab', 'ArrowDown', 'ArrowDown', 'Enter']) await page.keyboard.press(key)
    for (const [key, index] of [
      ['j', 2],
      ['k', 3],
      ['k', 2],
      ['k', 1],
    ]) {
      await heading(page, titles[index]).waitFor()
      await page.keyboard.press(key)
    }

    for (const [i, title] of titles.entries()) {
      await heading(page, title).waitFor()
      if (title === review.title) {
        await page.getByRole('heading', { name: '20 items' }).waitFor()
        await assertAccessible(page, 'inbox-findings')
        await keyboard.press(page, 'button', 'Accept the rest')
      }
      if (isRejected(i) || title === review.title) {
        await page.keyboard.press('r')
        await page.keyboard.type('Asked sales.')
        await page.keyboard.press('Shift+Tab')
      }
      if (!isRejected(i)) await page.keyboard.press('a')
      await page.keyboard.press('Enter')
      if (i === REQUESTS - 1) break
      await focusedButton(page, 'Next request').waitFor()
      if (i === 2) await assertAccessible(page, 'inbox-next')
      await page.keyboard.press('Enter')
    }
    await page.getByRole('link', { name: 'Waiting (0)' }).waitFor()
    await page.getByText('No approvals are waiting for your decision.').waitFor()
    await assertDecided(env, titles)

    // This change refreshes the list, which cancels the first request for its second page.
    await env.workflow('change', ['nothing: { set: { done: true } }'])
    const change = () => env.request('POST', '/v1/runs', { workflow: { namespace: 'default', name: 'change' } })
    await page.route(/\/v1\/approvals\?.*cursor=/, change, { times: 1 })
    await keyboard.press(page, 'link', 'Your decisions')
    for (const count of [50, 100]) {
      await rows(page, 'Decided approvals')
        .nth(count - 1)
        .waitFor()
      await keyboard.press(page, 'button', 'Show more')
    }
    await rows(page, 'Decided approvals')
      .nth(REQUESTS - 1)
      .getByText(titles[0])
      .waitFor()
    await assertAccessible(page, 'inbox-history')
  })

  test('an officer clears 120 requests on a phone', async (context) => {
    const { review, titles } = await fillInbox(env, 2000, refund)
    const page = await open(context, env.carol, '/approvals', { viewport: PHONE, hasTouch: true })
    const tap = (name) => page.getByRole('button', { name, exact: true }).tap()
    await page.getByRole('link', { name: 'Waiting (120)' }).waitFor()
    await rows(page).first().waitFor()
    await assertAccessible(page, 'inbox-narrow')
    await rows(page).first().tap()
    for (const [i, title] of titles.entries()) {
      await heading(page, title).waitFor()
      await until(
        'the request begins on the screen',
        async () => (await heading(page, title).boundingBox()).y > 0,
        5_000,
      )
      if (i < 2) await assertAccessible(page, `inbox-request-${i}-narrow`)
      if (title === review.title) await tap('Accept the rest')
      if (isRejected(i) || title === review.title) await page.getByLabel(/^Reason/).fill('Asked sales.')
      await tap(isRejected(i) ? 'Reject' : 'Approve')
      if (i === REQUESTS - 1) break
      await focusedButton(page, 'Next request').waitFor()
      if (i === 0) await assertAccessible(page, 'inbox-next-narrow')
      const { y, height } = await focusedButton(page, 'Next request').boundingBox()
      assert.ok(y + height < (await page.getByRole('navigation', { name: 'Main' }).boundingBox()).y)
      await tap('Next request')
    }
    await page.getByRole('link', { name: 'Back to the list (0)' }).tap()
    await page.getByText('No approvals are waiting for your decision.').waitFor()
    await assertDecided(env, titles)
  })

  test('a decided request does not look open again while the lists lag behind', async (context) => {
    const title = await refund(3)
    const listed = await until('it is listed', async () =>
      (await env.request('GET', '/v1/approvals?mine=true', undefined, env.carol)).items.find(
        (it) => it.title === title,
      ),
    )
    const page = await open(context, env.carol, `/approvals/${listed.id}`)
    await heading(page, title).waitFor()
    const address = `${env.url}/v1/approvals/${listed.id}`
    await page.route(address, (route) => route.fulfill({ json: listed }))
    await page.getByLabel(/^Reason/).fill('Too late.')
    await page.getByRole('button', { name: 'Reject', exact: true }).click()
    const outcome = page.getByRole('article').getByRole('status')
    await outcome.waitFor()
    await (await page.waitForResponse(address)).finished()
    await page.getByRole('link', { name: 'Waiting (0)' }).waitFor()
    assert.equal(await outcome.innerText(), 'Rejected: “Too late.”')
  })

  test('the open request stays when a more urgent one arrives, and warns of a revoked key', async (context) => {
    const key = await env.request('POST', '/v1/keys', { principal: 'user:lena', roles: ['member'] })
    await refund(1, { key: key.secret })
    const page = await open(context, env.carol, '/approvals')
    await heading(page, 'Refund order W-1').waitFor()
    await refund(2, { isUrgent: true })
    await env.request('DELETE', `/v1/keys/${key.id}`)
    await rows(page).first().getByText('Refund order W-2').waitFor()
    await page.getByText('A key of the requester has been revoked').waitFor()
    assert.ok(await heading(page, 'Refund order W-1').isVisible())
    await assertAccessible(page, 'inbox-revoked')
  })

  test('a shortcut never reaches Approve of a request that the focus or a search has left', async (context) => {
    const [other, wanted] = [await refund(7001), await refund(7002)]
    const listed = await until('both are listed', async () => {
      const { items } = await env.request('GET', '/v1/approvals?mine=true&q=W-700', undefined, env.carol)
      return items.length === 2 && items
    })
    const page = await open(context, env.carol, '/approvals')
    const search = async (words) => {
      await page.keyboard.press('/')
      await page.keyboard.type(words)
      await page.keyboard.press('Enter')
      await page.getByText(/^(1 request|2 requests)$/).waitFor()
    }
    for (const leaveOpenRequest of [
      () => search('W-7002'),
      () => search('W-7002').then(() => page.keyboard.press('Tab')),
      () => rows(page).filter({ hasText: wanted }).getByRole('link').focus(),
    ]) {
      await page.goto(`${env.url}/approvals/${listed.find((it) => it.title === other).id}`)
      await heading(page, other).waitFor()
      await leaveOpenRequest()
      for (const key of ['a', 'Enter']) await page.keyboard.press(key)
      await heading(page, wanted).waitFor()
    }
    await search('W-700')
    await page.keyboard.press('/')
    await page.keyboard.press('Escape')
    await page.waitForURL((url) => !url.searchParams.has('q'))
    await rows(page).first().waitFor()
    for (const key of ['a', 'Enter']) await page.keyboard.press(key)
    await page.getByRole('article').getByRole('status').waitFor()
    const votes = {}
    for (const { id, title } of listed)
      votes[title] = (await env.request('GET', `/v1/approvals/${id}`)).decisions.length
    assert.deepEqual(votes, { [other]: 0, [wanted]: 1 })
  })

  test('a standing grant is revoked by its giver or an administrator, and only read by others', async (context) => {
    const grant = {
      tool: 'refund',
      arguments: { order: {}, customer: { const: 'Aalto Oy' }, amount: { type: 'number', maximum: 200 } },
      until: '2099-01-01T00:00:00Z',
      reason: 'Product recall',
    }
    await env.request('PUT', '/v1/grants/recall', grant)
    const formerly = await env.request('POST', '/v1/keys', { principal: 'user:carol', roles: ['admin'] })
    await env.request('PUT', '/v1/grants/own', { ...grant, arguments: {}, reason: 'Her own' }, formerly.secret)
    const member = await open(context, env.carol, '/approvals?view=grants')
    await member.getByText('customer: "Aalto Oy"').waitFor()
    await keyboard.fill(member, 'Revoke …', [], /^Revoke$/)
    await member.getByText('Her own').waitFor({ state: 'detached' })
    assert.equal(await member.getByRole('button', { name: 'Revoke …' }).count(), 0)
    const page = await open(context, env.admin, '/approvals')
    await keyboard.press(page, 'link', 'Grants')
    await page.getByText('Product recall').waitFor()
    await assertAccessibleAtBothWidths(page, 'inbox-grants')
    await keyboard.fill(page, 'Revoke …', [], /^Revoke$/)
    await page.getByText('There are no standing grants.').waitFor()
    assert.deepEqual((await env.request('GET', '/v1/grants')).items, [])
  })
})
