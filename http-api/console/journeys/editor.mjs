// Journeys that build, test and publish workflows.
import assert from 'node:assert/strict'

export const editorJourneys = {
  async 'a workflow of six steps is built, published, started, paused and cancelled'({ user, open, name }) {
    const page = await open('/workflows/new')
    await user.write(page, /^Name(?!space)/, `Six steps ${name}`)
    await user.press(page, 'button', 'Create draft')
    const steps = [['Run in parallel', 'Parallel'], ['Group steps', 'Group'], ['Try and catch', 'Try and catch'], ['Branch on a condition', 'Choose branch'], ['Wait for a duration', 'Pause']]
    let place = 'after Note' // The template's initial step.
    for (const [kind, heading] of steps) {
      await user.press(page, 'button', `Add a step ${place}`)
      await user.pick(page, kind)
      await page.getByRole('button', { name: `Move ${heading}`, exact: true }).waitFor()
      place = `after ${heading}`
    }
    await page.getByText('No errors').waitFor()
    await user.press(page, 'button', /^Publish …/)
    await page.getByRole('dialog').waitFor()
    await user.press(page, 'button', /^Publish$/)
    await page.getByRole('dialog').waitFor({ state: 'hidden' })
    await user.press(page, 'link', /^Start …/)
    await user.press(page, 'button', /^Start version/)
    await page.getByRole('heading', { level: 1, name: /^Waiting until/ }).waitFor()
    await user.press(page, 'button', /^Pause$/)
    await user.press(page, 'button', 'Resume')
    await user.fill(page, 'Cancel run …', [], /^Cancel run$/)
    await page.getByRole('heading', { level: 1, name: /cancelled/i }).waitFor()
  },

  async 'an object argument is edited as fields and checked against the schema'({ env, user, open, name }) {
    const body = { type: 'object', required: ['amount'], properties: { amount: { type: 'number' }, reason: { enum: ['damaged', 'late'] } } }
    await env.request('PUT', `/v1/tools/${name}`, { kind: 'http', description: 'Refunds', risk: 'write', parameters: { type: 'object', properties: { body } }, config: { method: 'post', url: env.environment.SANDBOX_URL } })
    await env.workflow(name, [`refund: { call: tool, with: { tool: ${name}, arguments: { body: '{"amount": 40}' } } }`])
    const page = await open(`/workflows/default/${name}`)
    await user.press(page, 'button', /“body” does not fit the tool/)
    await user.press(page, 'button', 'Convert Body from text to fields')
    await user.write(page, /^Amount$/, '12.5')
    await user.choose(page, /^Reason/, 'late')
    await page.getByText('No errors').waitFor()
    await user.fill(page, /^Publish …/, [], /^Publish$/)
    const { definition } = await env.request('GET', `/v1/workflows/default/${name}/1.1.0`)
    assert.deepEqual(definition.do[0].refund.with.arguments, { body: { amount: 12.5, reason: 'late' } })
  },

  async 'a tool call gets an approval, and its test sends the edit'({ env, user, open, name }) {
    await env.workflow(name, ['pay: { call: tool, with: { tool: echo, arguments: { amount: 900, account: 9007199254740993123 } } }'])
    const page = await open(`/workflows/default/${name}`)
    await user.press(page, 'button', /^Pay/)
    assert.equal(await page.getByRole('textbox', { name: 'Account' }).inputValue(), '9007199254740993123')
    await page.getByRole('textbox', { name: 'Account' }).fill('9007199254740993124')
    // A value that is pasted and confirmed at once is reported more than once.
    for (const [label, value, key] of [[/^Approvers/, 'role:admin', 'Tab'], [/^Arguments that the approver/, 'amount', 'Enter']]) {
      await page.getByRole('combobox', { name: label }).fill(value)
      await page.keyboard.press(key)
    }
    await page.getByRole('button', { name: 'Remove amount', exact: true }).waitFor()
    await page.getByText(/^Call echo after approval from/).first().waitFor()
    await page.getByRole('tab', { name: 'Test' }).click()
    await user.press(page, 'button', 'Run test')
    await user.choose(page, /^Decision at “Pay”/, 'Approved')
    await user.write(page, /^Amount/, '200')
    const [answer] = await Promise.all([page.waitForResponse('**/try'), user.press(page, 'button', 'Run test again')])
    assert.equal((await answer.json()).asked.at(-1).with.amount, 200)
    const { definition } = answer.request().postDataJSON()
    assert.deepEqual(definition.match(/account: \d+|editable: [^\]]*\]/g), ['account: 9007199254740993124', 'editable: [amount]'])
    await page.getByText('9007199254740993124', { exact: true }).first().waitFor({ state: 'attached' })
  },

  async 'a step is moved, and the move is undone'({ env, user, open, name }) {
    await env.workflow(name, ['first: { set: { a: 1 } }', 'second: { set: { b: 1 } }'])
    const page = await open(`/workflows/default/${name}`)
    await user.move(page, 'First', 'after Second')
    await page.getByText('Moved First').waitFor()
    assert.equal(await page.locator('[data-step]').first().getAttribute('data-step'), 'second')
    await user.press(page, 'button', /^Undo/)
    await page.getByText('No changes.').waitFor()
  },

  async 'a workflow is tested with mock results, one at a time'({ env, user, open, name }) {
    await env.workflow(name, ['look: { call: tool, with: { tool: echo } }', `ask: { call: approval, with: { title: '\${ "Pay \\(.total)?" }', approvers: ['role:boss'] } }`, "tell: { set: { verdict: '${ .decision }' } }"])
    const page = await open(`/workflows/default/${name}?side=try`)
    await user.press(page, 'button', 'Run test')
    await user.write(page, /^Total/, '40')
    await user.press(page, 'button', 'Run test again')
    await page.getByText('Pay 40?').waitFor()
    await user.choose(page, /^Decision at “Ask”/, 'Rejected')
    await user.press(page, 'button', 'Run test again')
    await page.getByRole('status').filter({ hasText: /Test completed.*reject/ }).waitFor()
    assert.deepEqual((await env.request('GET', `/v1/runs?workflow=${name}`)).items, [])
  },

  async 'a draft is merged with a version that another user has published'({ env, user, open, name }) {
    const steps = (first) => [`first: { set: { a: ${first} } }`, 'second: { set: { b: 1 } }', 'third: { set: { c: 1 } }']
    await env.workflow(name, steps(1))
    const page = await open(`/workflows/default/${name}`)
    await user.press(page, 'button', 'Add a step after Third')
    await user.pick(page, 'Wait for a duration')
    await user.press(page, 'button', /^Publish …/)
    await page.getByRole('dialog').waitFor()
    await env.workflow(name, steps(2), '1.1.0')
    await user.press(page, 'button', /^Publish$/)
    // The page behind the dialog gets the same button when it next polls the versions.
    await user.press(page, 'button', 'Merge …', page.getByRole('dialog'))
    await user.press(page, 'button', /^Merge$/)
    await user.fill(page, /^Publish …/, [], /^Publish$/)
    const { definition } = await env.request('GET', `/v1/workflows/default/${name}/1.2.0`)
    assert.deepEqual([definition.do[0].first.set.a, Object.keys(definition.do[3])], [2, ['pause']])
  },
}
