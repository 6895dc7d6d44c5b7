// People come in, and decide what waits for them.
import assert from 'node:assert/strict'

/** An agent's call that two officers have to agree to; it is never made. */
async function payment(world, name) {
  await world.ask('PUT', `/v1/tools/${name}`, { kind: 'http', description: 'Pays', risk: 'write', approvers: ['role:compliance-officer'], approval: { quorum: 2 }, parameters: { type: 'object', properties: { amount: { type: 'number' } } }, config: { url: `${world.url}/health/live` } })
  await world.ask('PUT', `/v1/agents/${name}`, { model: 'scripted/x', tools: [name], script: [{ tool: name, arguments: { amount: 40 } }, { reply: 'Paid.' }] })
  await world.workflow(name, [`pay: { call: agent, with: { agent: ${name}, message: Pay 40 } }`])
  return (await world.run(name)).waitingFor[0].id
}

export const deciding = {
  async 'somebody signs in and out'({ world, hands, open }) {
    const page = await open('/', null)
    await hands.write(page, 'Key', world.carol)
    await hands.press(page, 'button', 'Sign in')
    await page.getByRole('link', { name: 'Approvals' }).first().waitFor()
    assert.equal(new URL(page.url()).pathname, '/')
    await hands.press(page, 'button', 'Sign out')
    await page.getByLabel('Key').waitFor()
    assert.equal((await page.request.get(`${world.url}/v1/me`)).status(), 401)
  },

  async 'the officer approves the review'({ world, hands, open }) {
    const { run, title } = await world.review()
    const page = await open('/', world.carol)
    await hands.press(page, 'link', new RegExp(title.replace(/[^\w ]/g, '.')))
    await hands.write(page, /^Reason/, 'It is as it should be')
    await hands.press(page, 'button', 'Approve')
    await page.getByText('Approved. The run goes on.').waitFor()
    assert.equal((await world.ended(run)).status, 'completed')
  },

  async 'who decides what somebody else has just decided is told so'({ world, hands, open }) {
    const { id } = await world.review()
    const page = await open(`/approvals/${id}`, world.carol)
    await hands.write(page, /^Reason/, 'fine')
    assert.equal(await overtaken(page, hands, () => world.ask('POST', `/v1/approvals/${id}/decisions`, { decision: 'reject', reason: 'Not yet' }, world.carol)), 409)
    await page.getByText(/Rejected: “Not yet”/).waitFor()
  },

  async 'a yes to values that have just been changed is refused, and the change is shown'({ world, hands, open, name }) {
    const id = await payment(world, name)
    const page = await open(`/approvals/${id}`, world.carol)
    assert.equal(await overtaken(page, hands, () => world.ask('POST', `/v1/approvals/${id}/decisions`, { decision: 'approve', arguments: { amount: 400 } })), 409)
    await page.getByText('Nothing was decided').waitFor()
    assert.deepEqual(await page.locator('del, ins').allInnerTexts(), ['40', '400'])
    await hands.press(page, 'button', 'I have seen it')
    await hands.press(page, 'button', 'Change a value')
    await hands.write(page, 'Amount', '41')
    await hands.press(page, 'button', 'Approve')
    await page.getByText('Your yes is noted. One more has to agree.').waitFor()
    assert.deepEqual((await world.ask('GET', `/v1/approvals/${id}`)).arguments, { amount: 41 })
  },

  async 'a question is handed on, and answered in advance for its agent alone'({ world, hands, open, name }) {
    const id = await payment(world, name)
    const page = await open(`/approvals/${id}`)
    await hands.fill(page, 'Allow from now on …', [], 'Allow it')
    await hands.fill(page, 'Hand it on …', [['User', 'dora']], /^Hand it on$/)
    assert.ok((await world.ask('GET', '/v1/grants')).items.some(({ tool, agent }) => tool === name && agent === name))
    assert.match(JSON.stringify(await world.ask('GET', `/v1/approvals/${id}`)), /user:dora/)
  },
}

/** Approves, and somebody else gets in while the request is on its way; answers with its status. */
async function overtaken(page, hands, faster) {
  await page.route('**/decisions', async (route) => { await faster(); await route.continue() }, { times: 1 })
  const [answer] = await Promise.all([page.waitForResponse('**/decisions'), hands.press(page, 'button', 'Approve')])
  return answer.status()
}
