// People build workflows, try them and publish them.
import assert from 'node:assert/strict'

export const building = {
  async 'a workflow of six steps is built, published, run and steered'({ hands, open, name }) {
    const page = await open('/workflows/new')
    await hands.write(page, /^Name(?!space)/, `Six steps ${name}`)
    await hands.press(page, 'button', 'Begin')
    const steps = [['At the same time', 'Together'], ['A group of steps', 'Group'], ['Steps that may fail', 'May fail'], ['Go different ways', 'Which way'], ['Wait for some time', 'Pause']]
    let place = 'after Note' // the step that it begins with
    for (const [kind, heading] of steps) {
      await hands.press(page, 'button', `Add a step ${place}`)
      await hands.pick(page, kind)
      await page.getByRole('button', { name: `Move ${heading}`, exact: true }).waitFor()
      place = `after ${heading}`
    }
    await page.getByText('No faults').waitFor()
    await hands.press(page, 'button', /^Publish …/)
    await page.getByRole('dialog').waitFor()
    await hands.press(page, 'button', /^Publish$/)
    await page.getByRole('dialog').waitFor({ state: 'hidden' })
    await hands.press(page, 'link', /^Start …/)
    await hands.press(page, 'button', /^Start version/)
    await page.getByRole('heading', { level: 1, name: /^Waits until/ }).waitFor()
    await hands.press(page, 'button', /^Pause$/)
    await hands.press(page, 'button', 'Let it go on')
    await hands.fill(page, 'Cancel …', [], 'Cancel the run')
    await page.getByRole('heading', { level: 1, name: /cancelled/i }).waitFor()
  },

  async 'a step is moved, and that is taken back'({ world, hands, open, name }) {
    await world.workflow(name, ['first: { set: { a: 1 } }', 'second: { set: { b: 1 } }'])
    const page = await open(`/workflows/default/${name}`)
    await hands.move(page, 'First', 'after Second')
    await page.getByText('Moved First').waitFor()
    assert.equal(await page.locator('[data-step]').first().getAttribute('data-step'), 'second')
    await hands.press(page, 'button', /^Undo/)
    await page.getByText('Nothing is changed.').waitFor()
  },

  async 'a workflow is tried with stand-ins, answer by answer'({ world, hands, open, name }) {
    await world.workflow(name, ['look: { call: tool, with: { tool: echo } }', `ask: { call: approval, with: { title: '\${ "Pay \\(.total)?" }', approvers: ['role:boss'] } }`, "tell: { set: { verdict: '${ .decision }' } }"])
    const page = await open(`/workflows/default/${name}?side=try`)
    await hands.press(page, 'button', 'Try it')
    await hands.write(page, /^Answer to “Look”/, '{"total": 40}')
    await hands.press(page, 'button', 'Try again')
    await page.getByText('Pay 40?').waitFor()
    await hands.choose(page, /^Decision at “Ask”/, 'Rejected')
    await hands.press(page, 'button', 'Try again')
    await page.getByRole('status').filter({ hasText: /It came to its end.*reject/ }).waitFor()
    assert.deepEqual((await world.ask('GET', `/v1/runs?workflow=${name}`)).items, [])
  },

  async 'a draft is merged with what somebody faster has published'({ world, hands, open, name }) {
    const steps = (first) => [`first: { set: { a: ${first} } }`, 'second: { set: { b: 1 } }', 'third: { set: { c: 1 } }']
    await world.workflow(name, steps(1))
    const page = await open(`/workflows/default/${name}`)
    await hands.press(page, 'button', 'Add a step after Third')
    await hands.pick(page, 'Wait for some time')
    await hands.press(page, 'button', /^Publish …/)
    await page.getByRole('dialog').waitFor()
    await world.workflow(name, steps(2), '1.1.0')
    await hands.press(page, 'button', /^Publish$/)
    await hands.press(page, 'button', 'Bring both together …')
    await hands.press(page, 'button', 'Bring together')
    await hands.fill(page, /^Publish …/, [], /^Publish$/)
    const { definition } = await world.ask('GET', `/v1/workflows/default/${name}/1.2.0`)
    assert.deepEqual([definition.do[0].first.set.a, Object.keys(definition.do[3])], [2, ['pause']])
  },
}
