// Tasks against a gateway. Started by test_sdks.py, which has the gateway and the scripted model.
import assert from 'node:assert/strict'
import { AsyncLocalStorage } from 'node:async_hooks'
import { createHmac } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { describe, mock, test } from 'node:test'
import { createOpenAI } from '@ai-sdk/openai'
import { generateText, jsonSchema, streamText, tool } from 'ai'
import { Client, TaskError, UnreachableError, Waiting, action, currentJob, data, handler, job, replay, serve, sharedModel, task } from 'signalbox'
import { APPROVERS, TIME_FACTOR, admin, chatTask, decide, deferred, listen, stateOf, unique, until } from './task-fixtures.mjs'

const SETTLED = 'The return is settled.'
const SECRET = 'whsec_dGhpcyBzaWducyBub3RoaW5nIG9mIHdvcnRo'
const LONG = { wait: 30 * TIME_FACTOR }
const model = createOpenAI(sharedModel).chat('gpt-4o')
const outside = AsyncLocalStorage.snapshot()
const warn = mock.method(console, 'warn', () => {})
// Every declared action would otherwise change the jobs of the tests that have already begun.
chatTask('declared', () => {})

function served(context, ...rest) {
  const worker = serve(...rest)
  context.after(() => worker.stop())
  return worker
}

function signed(message, { secret = SECRET, age = 0, body = JSON.stringify(message) } = {}) {
  const timestamp = String(Math.floor(Date.now() / 1000) - age)
  const signature = createHmac('sha256', Buffer.from(secret.slice(6), 'base64')).update(`m1.${timestamp}.${JSON.stringify(message)}`).digest('base64')
  return new Request('http://127.0.0.1/', { method: 'POST', body, headers: { 'webhook-id': 'm1', 'webhook-timestamp': timestamp, 'webhook-signature': `v1,other v1,${signature}` } })
}

describe('tasks', { concurrency: true, timeout: 120_000 * TIME_FACTOR }, () => {
  test('a task leaves at its approval, a worker finishes it, and asking again returns its output', async (context) => {
    const name = unique()
    const paid = []
    const signals = []
    const pay = action('pay', (input) => paid.push(input), APPROVERS)
    const ticket = task(name, async (amount, { signal }) => {
      signals.push(signal)
      const { text } = await generateText({ model, prompt: name })
      // The function's result counts for nothing once the task has left.
      return pay({ amount }).then(() => text, () => generateText({ model, prompt: 'It failed.' })).catch(() => 'Swallowed.')
    })
    await assert.rejects(ticket.run(name, 40, { wait: 1 }), (it) => it instanceof Waiting && it.status === 'waiting' && it.waitingFor[0].kind === 'approval')
    assert.ok(signals[0].aborted)
    await assert.rejects(ticket.result(name), Waiting)
    await assert.rejects(ticket.run(name, 41), { code: 'job_in_use' })
    served(context, [ticket])
    await decide(name)
    assert.equal(await ticket.result(name, LONG), 'Line is clear.')
    assert.equal(await ticket.run(name, 40), 'Line is clear.')
    assert.deepEqual([paid, signals.length], [[{ amount: 40 }], 2])
    await assert.rejects(task('other', () => {}).result(name), /belongs to the function/)
  })

  for (const [next, expected] of [['returns', 'Timed out.'], ['waits again', 'Paid.'], ['asks another person', 'Escalated.']]) {
    test(`a task that aborts a waiting action and ${next} withdraws its approval`, async (context) => {
      const name = unique()
      let payments = 0
      const pay = action('pay', () => ++payments && 'Paid.', APPROVERS)
      const escalate = action('escalate', () => 'Escalated.', APPROVERS)
      const timeout = new AbortController()
      const ticket = task(name, () => pay({}, { abortSignal: timeout.signal.aborted ? undefined : timeout.signal })
        .catch(() => ({ 'returns': () => 'Timed out.', 'waits again': pay, 'asks another person': escalate })[next]({})))
      const running = ticket.run(name, null, { wait: 2 * TIME_FACTOR }).catch((error) => error)
      const { id } = await until(async () => (await stateOf(name).catch(() => undefined))?.waitingFor[0])
      timeout.abort()
      if (await running instanceof Waiting) {
        served(context, [ticket])
        await decide(name)
      }
      assert.deepEqual([await ticket.result(name, LONG), payments], [expected, Number(expected === 'Paid.')])
      // An approval that has ended is read from a view, which may not have it yet.
      await until(async () => (await admin.api.GET('/v1/approvals/{id}', { params: { path: { id } } })).data?.status === 'withdrawn')
    })
  }

  test('a function that throws is tried again without repeating its action, and a replay starts no task', async (context) => {
    const name = unique()
    let [runs, attempts] = [0, 0]
    const count = action('count', () => ++runs)
    const flaky = task(name, async () => [await count({}), ++attempts > 1 || assert.fail('Broken.')])
    await assert.rejects(flaky.run(name), /Broken/)
    served(context, [flaky])
    assert.deepEqual(await flaky.result(name, LONG), [1, true])
    await replay({ run: (await stateOf(name)).run }, async () => assert.deepEqual(await flaky.run(`${name}-replayed`), [1, true]))
    await assert.rejects(stateOf(`${name}-replayed`), { status: 404 })
    assert.equal(runs, 1)
  })

  test('a rejection that is not caught faults its task at once, with the reason', async (context) => {
    const name = unique()
    const pay = action('pay', assert.fail, APPROVERS)
    const ticket = task(name, () => pay({}))
    const { waitingFor: [{ id }] } = await ticket.run(name, null, { wait: 1 }).catch((error) => error)
    served(context, [ticket])
    data(await admin.api.POST('/v1/approvals/{id}/decisions', { params: { path: { id } }, body: { decision: 'reject', reason: 'It is a fraud.' } }))
    await assert.rejects(ticket.result(name, LONG), { status: 'faulted', message: /permanently.*was rejected.*It is a fraud/ })
  })

  test('a worker that stops lets its action finish, and claims no more than it has slots for', async (context) => {
    const name = unique()
    const [began, mayEnd] = [deferred(), deferred()]
    const seen = []
    const inner = action('inner', () => 'Inner.')
    const slow = action('slow', async (_, { abortSignal }) => { began.resolve(); await mayEnd; seen.push(abortSignal.aborted); return inner({}) })
    const work = task(name, async (isSlow, { signal }) => isSlow && [await slow({}, { abortSignal: signal }), seen.push('after')][0])
    await work.start(name, true)
    const worker = served(context, [work], { concurrency: 1 })
    await began
    await work.start(`${name}-next`, false)
    await assert.rejects(work.result(`${name}-next`, { wait: 1 }), { status: 'ready' })
    const stopped = worker.stop(LONG)
    await stateOf(name)
    mayEnd.resolve()
    await stopped
    assert.deepEqual([seen, (await stateOf(name)).failures], [[false], 0])
    served(context, [work], { concurrency: 1 })
    assert.deepEqual([await work.result(name, LONG), await work.result(`${name}-next`, LONG), seen], ['Inner.', false, [false, 'after']])
  })

  test('a model request that is held behind an approval ends when its task leaves', async (context) => {
    const name = unique()
    const params = { path: { name } }
    data(await admin.api.PUT('/v1/policies/{name}', { params, body: { rules: [{ id: 'ask', effect: 'ask', localTools: [`${name}_*`], ...APPROVERS }] } }))
    context.after(() => admin.api.DELETE('/v1/policies/{name}', { params }))
    const local = (description) => tool({ description, inputSchema: jsonSchema({ type: 'object' }) })
    const tools = { [`${name}_note`]: local('Notes the return'), other: local('Books a courier; slow') }
    let held
    const asking = task(name, () => held = generateText({ model, tools, prompt: `Settle order ${name}.` }), { lease: 3 * TIME_FACTOR })
    await assert.rejects(asking.run(name, null, { wait: 1 }), Waiting)
    await assert.rejects(held, { name: 'AbortError' })
  })

  for (const [policy, expected] of [['queue', [1, 2]], ['skip', [1]], ['replace', [2]]]) {
    test(`a second message does not overtake the first under the policy ${policy}`, async (context) => {
      const name = unique()
      const answered = []
      const pay = action('pay', () => 'Paid.', APPROVERS)
      const answer = task(name, async (number) => {
        if (number === 1) await pay({})
        answered.push(number)
      }, { concurrency: { key: () => name, policy } })
      await assert.rejects(answer.run(`${name}-1`, 1, { wait: 1 }), Waiting)
      await answer.start(`${name}-2`, 2)
      if (policy === 'queue') await assert.rejects(answer.run(`${name}-2`, 2, { wait: 0 }), { status: 'queued' })
      else await assert.rejects(answer.result(`${name}-${policy === 'skip' ? 2 : 1}`, LONG), { status: 'cancelled', code: 'key_in_use' })
      served(context, [answer])
      if (policy !== 'replace') await decide(`${name}-1`)
      await answer.result(`${name}-${expected.at(-1)}`, LONG)
      assert.deepEqual(answered, expected)
    })
  }

  test('a cancelled task ends its attempt', async () => {
    const name = unique()
    const stuck = task(name, async () => {
      data(await admin.api.POST('/v1/runs/{id}/cancel', { params: { path: { id: currentJob().run } }, body: { reason: 'Not needed.' } }))
      await new Promise(() => {})
    }, { lease: 3 * TIME_FACTOR })
    await assert.rejects(stuck.run(name), (it) => it instanceof TaskError && it.status === 'cancelled')
  })

  test('a signed webhook finishes a task, and any other message does not', async (context) => {
    const name = unique()
    const pay = action('pay', () => 'Paid.', APPROVERS)
    const ticket = task(name, () => pay({}), { channel: name })
    const route = handler([ticket], { secret: SECRET })
    const url = await listen(context, async (request, response) => {
      response.writeHead((await route(new Request(url, { method: 'POST', headers: request.headers, body: await buffer(request) }))).status).end()
    })
    data(await admin.api.PUT('/v1/secrets/{name}', { params: { path: { name } }, body: { value: SECRET } }))
    data(await admin.api.PUT('/v1/channels/{name}', { params: { path: { name } }, body: { kind: 'webhook', config: { url, secret: name } } }))
    await assert.rejects(ticket.run(name, null, { wait: 1 }), Waiting)
    await decide(name)
    assert.equal(await ticket.result(name, LONG), 'Paid.')

    const plain = task(`${name}-plain`, () => 'Done.')
    const message = { type: 'job.ready', data: { run: (await plain.start(plain.entryPoint)).run } }
    const status = async (request, options = { secret: SECRET }) => (await handler([plain], options)(request)).status
    assert.equal(await status(signed(message), {}), 500)
    for (const options of [{ secret: 'whsec_b3RoZXI=' }, { age: 400 }, { age: -400 }, { body: `${JSON.stringify(message)} ` }]) assert.equal(await status(signed(message, options)), 401)
    assert.equal(await status(new Request(url, { method: 'POST', body: JSON.stringify(message) })), 401)
    assert.equal(await status(signed({ ...message, more: 'x'.repeat(70_000) })), 413)
    assert.equal(await status(signed({ ...message, type: 'approval.requested' })), 204)
    assert.equal(await status(signed(message), { secret: SECRET, client: new Client({ url: await listen(context, (it) => it.destroy()), patience: 0 }) }), 503)
    await assert.rejects(plain.result(plain.entryPoint), Waiting)
    assert.equal(await status(signed(message)), 204)
    assert.equal(await plain.result(plain.entryPoint), 'Done.')
  })

  for (const [kind, options, ending, aborts] of [
    ['UI message stream', {}, /"type":"abort"}\n\ndata: \[DONE]\n\n$/, [true, false]],
    ['text stream that ignores the signal', { passesSignal: false, respond: 'toTextStreamResponse' }, /^$/, []],
  ]) {
    test(`a ${kind} ends at its approval, and a worker drains it`, async (context) => {
      const name = unique()
      const effects = []
      const ends = []
      const chat = chatTask(name, (it) => effects.push(it), { ...options, onEnd: (it) => ends.push(it) })
      const first = await (await chat.run(name, name, { wait: 1 })).text()
      assert.match(first, ending)
      assert.doesNotMatch(first, /error/)
      assert.deepEqual([effects.toSorted(), (await stateOf(name)).status], [['collect', 'note'], 'waiting'])
      await assert.rejects(chat.run(name, name, { wait: 0 }), Waiting)
      served(context, [chat])
      await decide(name)
      assert.match(await (await chat.result(name, LONG)).text(), /settled/)
      assert.deepEqual([effects.slice(2), ends], [['refund', SETTLED], aborts])
    })
  }

  test('a task outlives its browser, and asking again returns its response', async () => {
    const name = unique()
    const effects = []
    const chat = chatTask(name, (it) => effects.push(it), { approval: {} })
    const first = await chat.run(name, name)
    await first.body.cancel()
    const again = await chat.run(name, name, LONG)
    assert.deepEqual([again.status, [...again.headers]], [200, [...first.headers]])
    assert.match(await again.text(), /settled.*\[DONE]/s)
    assert.deepEqual(effects.slice(2), ['refund', SETTLED])
  })

  test('a stream that fails does not complete its task', async () => {
    const broken = async function* () { yield new Uint8Array(1); throw new RangeError('Broken.') }
    const missing = () => streamText({ model: createOpenAI(sharedModel).chat('nobody/m'), prompt: 'Hello', onError: () => {} })
    for (const [make, read] of [
      [() => new Response(ReadableStream.from(broken())), async (it) => assert.rejects((await it).text(), RangeError)],
      [() => missing().toUIMessageStreamResponse(), async (it) => assert.match(await (await it).text(), /"type":"error"/)],
      [missing, (it) => assert.rejects(it, /Return a Response/)],
      [() => 'x'.repeat(1_100_000), (it) => assert.rejects(it, { name: 'Error' })],
    ]) {
      const name = unique()
      await read(task(name, make).run(name))
      assert.equal((await stateOf(name)).failures, 1)
    }
  })

  test('a stored response has no cookie, and no body that is too large', async () => {
    const name = unique()
    const sized = task(name, (size) => new Response('ü'.repeat(size), { status: 201, headers: { 'Set-Cookie': 'a=b' } }))
    for (const [size, status] of [[3, 201], [600_000, 410]]) {
      const first = await sized.run(name + size, size)
      assert.deepEqual([first.headers.get('Set-Cookie'), (await first.text()).length], ['a=b', size])
      const again = await sized.run(name + size, size)
      assert.deepEqual([again.status, again.headers.has('Set-Cookie')], [status, false])
    }
  })

  test('a Map keeps its contents, with a warning', async () => {
    const name = unique()
    const stock = action('stock', ({ wanted }) => new Map([['has', wanted.has('a')], ['ids', new Map([[1, 2]])]]))
    assert.deepEqual(await task(name, () => stock({ wanted: new Set('a') })).run(name), { has: true, ids: [[1, 2]] })
    assert.ok(warn.mock.calls.some((it) => /function stock has a Map/.test(it.arguments[0])))
  })

  test('a missing gateway is reported within seconds', { timeout: 15_000 * TIME_FACTOR }, async (context) => {
    const client = new Client({ url: await listen(context, (it) => it.destroy()) })
    const isClear = (it) => it instanceof UnreachableError && it.message.includes(client.url) && it.message.includes('SIGNALBOX_URL')
    await assert.rejects(task('none', assert.fail, { client }).run('none'), isClear)
  })

  test('a job waits for a late gateway, and warns meanwhile', async (context) => {
    const hasWarned = () => warn.mock.calls.some((it) => String(it.arguments[0]).includes(`${url} cannot be reached`))
    const url = await listen(context, (request, response) => hasWarned() ? response.writeHead(403).end() : request.resume().on('end', () => request.socket.destroy()))
    await assert.rejects(job('late', assert.fail, { client: new Client({ url }) }), { status: 403 })
  })
})

test('a task joins the replay that the environment names', async () => {
  const name = unique()
  let runs = 0
  const count = action('count', () => ++runs)
  const counting = task(name, () => count({}))
  await counting.run(name)
  const { verdict } = await replay({ run: (await stateOf(name)).run }, async (it) => {
    process.env.SIGNALBOX_REPLAY = `${it.client.url}/replays/${it.name}`
    try {
      assert.equal(await outside(() => counting.run(`${name}-replayed`)), 1)
    } finally {
      delete process.env.SIGNALBOX_REPLAY
    }
  })
  await assert.rejects(stateOf(`${name}-replayed`), { status: 404 })
  assert.deepEqual([verdict, runs], ['same', 1])
})
