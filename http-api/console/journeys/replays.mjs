// The journey for the comparison of a replay.
import assert from 'node:assert/strict'
import { assertAccessible } from './accessibility.mjs'
import { startRefundShop } from './refundShop.mjs'

/** Waits until a step has the focus and is inside the window, and returns it. */
export async function focusedStep(page, heading) {
  const step = page.getByRole('listitem', { name: heading }).and(page.locator(':focus'))
  await step.waitFor()
  const { y } = await step.boundingBox()
  assert.ok(y > 0 && y < page.viewportSize().height - 100, `The step is at ${y} px.`)
  return step
}

export const replayJourneys = {
  async 'the comparison of a replay opens at the first divergence and tells a changed amount from other words'({ env, user, open, name }) {
    const shop = await startRefundShop(env, name)
    await shop.runAgent(name, 4711)
    const { id } = await shop.runAgent(`${name}-replay`, 4711, { replay: name }, 'You handle refunds for a shop. <b>Round up.</b>')
    const page = await open(`/runs/${id}`)
    await user.press(page, 'link', 'Compare with the recording')
    const step = await focusedStep(page, /refund effect First divergence Changed/)
    await page.getByRole('heading', { level: 1, name: 'The replay has different effects' }).waitFor()
    assert.deepEqual(await step.locator('[data-change=value] mark').allInnerTexts(), ['42.5', '43'])
    assert.deepEqual(await step.locator('[data-change=wording] dt').allInnerTexts(), ['reason', 'reason'])
    await assertAccessible(page, 'replay')
    await user.press(page, 'button', 'Next difference')
    await focusedStep(page, /mail effect Undecided/)
    await page.getByText('System prompt (differs)').last().click()
    await page.locator('mark', { hasText: '<b>Round up.</b>' }).waitFor()
    assert.deepEqual(shop.requests, ['/order', '/refund', '/mail'])
  },
}
