// The offline mode, without a key or a network.
import assert from 'node:assert/strict'
import { mock, test } from 'node:test'
import { createOpenAI } from '@ai-sdk/openai'
import { generateText } from 'ai'
import { ActionRejectedError, JobEndedError, action, idempotencyKey, job, serve, sharedModel, task } from 'signalbox'
import { offline } from 'signalbox/testing'

delete process.env.SIGNALBOX_KEY
const network = mock.method(globalThis, 'fetch', () => assert.fail('The network was used.'))
mock.method(console, 'warn', () => {})
const model = createOpenAI(sharedModel).chat('gpt-4o')
const pay = action('pay', ({ amount }) => idempotencyKey() && amount, { approvers: ['role:finance'] })
const ticket = task('ticket', (amount) => pay({ order: 'A', amount }))

function deferred() {
  let resolve
  return Object.assign(new Promise((go) => { resolve = go }), { resolve })
}

function open(context, options) {
  const it = offline(options)
  context.after(() => { it.close(); assert.equal(network.mock.callCount(), 0) })
  return it
}

test('a test approves, edits and rejects, and reads the calls', async (context) => {
  const decisions = ['approve', { arguments: { amount: 5 } }, 'reject']
  const { calls } = open(context, { decide: () => decisions.shift() })
  await serve([ticket]).stop()
  assert.deepEqual(await Promise.all([ticket.run('a/ü', 40), ticket.run('a/ü', 40)]), [40, 40])
  await assert.rejects(ticket.run('a/ü', 41), { code: 'job_in_use' })
  await ticket.start('edited', 40)
  assert.equal(await ticket.result('edited'), 5)
  await assert.rejects(job('rejected', () => pay({ amount: 7 })), ActionRejectedError)
  assert.deepEqual(calls.map((it) => [it.job, it.arguments.amount, it.status]), [['a/ü', 40, 'completed'], ['edited', 5, 'completed'], ['rejected', 7, 'rejected']])
})

test('an unknown outcome says whether the function returned', async (context) => {
  open(context)
  const loop = {}
  loop.self = loop
  const send = action('send', ({ fails }) => fails ? assert.fail('Down.') : loop)
  await assert.rejects(job('unrecorded', () => send({})), /The function returned/)
  await assert.rejects(job('thrown', () => send({ fails: true })), ({ message }) => /Down/.test(message) && !/returned/.test(message))
})

const charge = action('charge', () => { throw new RangeError('No funds.') }, { cleanFailures: [RangeError] })
for (const [ending, work, expected] of [
  ['a rejection', () => pay({}), { status: 'faulted', code: 'task_failed', message: /rejected/ }],
  ['a wrapped clean failure', () => charge({}).catch((cause) => { throw new Error('The tool failed.', { cause }) }), { status: 'faulted', message: /No funds/ }],
  ['only final alternatives', () => Promise.any([pay({}), charge({})]), { status: 'faulted' }],
  ['an alternative that may succeed', () => Promise.any([pay({}), Promise.reject(new Error('Down.'))]), { status: 'ready' }],
  ['an error of its handler', () => pay({}).catch(() => assert.fail('Down.')), { status: 'ready' }],
]) {
  test(`a task that ends with ${ending} is ${expected.status}`, async (context) => {
    open(context, { decide: () => 'reject' })
    const failing = task('failing', work, { concurrency: { key: () => 'chat' } })
    await assert.rejects(failing.run('first'))
    await assert.rejects(failing.result('first'), expected)
    const next = task('next', () => 'ran', { concurrency: { key: () => 'chat' } })
    assert.equal(await next.run('next', null, { wait: 0 }).catch((error) => error.status), expected.status === 'faulted' ? 'ran' : 'queued')
  })
}

test('equal calls are separate effects, and a second attempt repeats neither', async (context) => {
  open(context)
  let [runs, attempts] = [0, 0]
  const count = action('count', () => ++runs)
  const flaky = task('flaky', async () => [await count({}), await count({}), ++attempts > 1 || assert.fail('Broken.')])
  await assert.rejects(flaky.run('flaky'), /Broken/)
  assert.deepEqual(await flaky.run('flaky'), [1, 2, true])
  await job('once', () => count({}))
  await assert.rejects(job('once', assert.fail), JobEndedError)
})

for (const [policy, results, expected] of [
  ['queue', ['a1', 'a2'], ['b1', 'b1 sent', 'a1', 'a1 sent', 'a2', 'a2 sent']],
  ['skip', ['a1', 'key_in_use'], ['b1', 'b1 sent', 'a1', 'a1 sent']],
  ['replace', ['key_in_use', 'a2'], ['b1', 'b1 sent', 'a1', 'a2', 'a2 sent']],
]) {
  test(`tasks with one key follow the policy ${policy}`, async (context) => {
    open(context)
    const steps = []
    const [started, released] = [deferred(), deferred()]
    const step = action('step', async ({ text }) => {
      if (text === 'a1') await Promise.all([started.resolve(), released])
      steps.push(text)
    })
    const answer = task('answer', async (text) => {
      await step({ text })
      await step({ text: `${text} sent` })
      return text
    }, { concurrency: { key: (text) => text[0], policy } })
    const ask = (text, options) => answer.run(text, text, options).catch((error) => error.code ?? error.status)
    const first = ask('a1')
    await started
    assert.equal(await ask('a2', { wait: 0 }), policy === 'skip' ? 'key_in_use' : 'queued')
    const second = ask('a2')
    assert.equal(await ask('b1'), 'b1')
    released.resolve()
    assert.deepEqual([await Promise.all([first, second]), steps], [results, expected])
    await assert.rejects(answer.run('empty', ''), /concurrency key/)
  })
}

test('an approval that nobody decides fails the work, even if its error is swallowed', async (context) => {
  open(context)
  const work = () => pay({ amount: 1 }).catch(() => 'Swallowed.')
  await assert.rejects(job('job', work), /pay needs an approval/)
  await assert.rejects(task('swallowing', work).run('task'), /pay needs an approval/)
})

test('a shared model client gets the answer of the test, or a clear error', async (context) => {
  const ask = task('ask', async () => new Response((await generateText({ model, prompt: 'Hello' })).text))
  const first = open(context, { model: () => Response.json({ choices: [{ index: 0, message: { role: 'assistant', content: 'Hi.' }, finish_reason: 'stop' }] }) })
  assert.equal(await (await ask.run('ask')).text(), 'Hi.')
  assert.throws(offline, /already on/)
  first.close()
  await assert.rejects(ask.run('ask'), /SIGNALBOX_KEY/)
  open(context)
  await assert.rejects(ask.run('ask'), /has no model/)
})
