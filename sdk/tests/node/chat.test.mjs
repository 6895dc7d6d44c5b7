// The SDK's connection for chat pages, with the real clients and a stand-in for the gateway that answers only what a test tells it to.
// http-api/console/journeys/web-chat.test.mjs runs it in a browser against a real gateway.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import { test } from 'node:test'
import { SignalboxAgent } from 'signalbox/ag-ui'
import { ChatClient, SignalboxChat } from 'signalbox/ai-react'

const TIME_FACTOR = Number(process.env.SIGNALBOX_TEST_TIME_FACTOR ?? 1)
const EMPTY = { cursor: '1', messages: [], resume: false, pending: [], interrupts: [] }
const inAnHour = () => new Date(Date.now() + 3_600_000).toISOString()

async function until(probe) {
  const end = Date.now() + 30_000 * TIME_FACTOR
  while (!probe()) {
    assert.ok(Date.now() < end, `Timed out waiting for ${probe}`)
    await new Promise((go) => setTimeout(go, 10))
  }
  return probe()
}

async function standIn(t) {
  const requests = []
  const server = createServer(async (request, response) => {
    const body = request.method === 'POST' ? await json(request) : undefined
    const reply = (value, status = 200) => response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(value))
    const stream = (...events) => response.writeHead(200, { 'Content-Type': 'text/event-stream' }).end(events.map((it) => `data: ${JSON.stringify(it)}\n\n`).join(''))
    const begin = (event) => response.writeHead(200, { 'Content-Type': 'text/event-stream' }).write(`data: ${JSON.stringify(event)}\n\n`)
    requests.push({ line: `${request.method} ${request.url}`, token: request.headers.authorization, body, reply, stream, begin })
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.after(() => server.close().closeAllConnections())
  let issued = 0
  const next = async (line) => requests.splice(requests.indexOf(await until(() => requests.find((it) => it.line === line))), 1)[0]
  return { requests, next, options: { url: `http://127.0.0.1:${server.address().port}`, id: 'c', token: async () => ({ token: `t${++issued}`, expiresAt: inAnHour() }) } }
}

/** Each client, behind the same few functions. `rerun` cuts the messages short and adds one, as the component libraries do. */
const CLIENTS = {
  chat: (options) => {
    const chat = new SignalboxChat(new ChatClient(options), 'c')
    const message = (id, role) => ({ id, role, parts: [{ type: 'text', text: id }] })
    return {
      it: chat, message, connect: () => chat.connect(), stop: () => chat.stop(), confirm: (id) => chat.addToolApprovalResponse({ id, approved: true }),
      rerun: (kept, id) => {
        chat.messages = chat.messages.slice(0, kept)
        return id ? chat.sendMessage(message(id, 'user')) : chat.regenerate()
      },
      replaces: (body) => body.replaces,
      events: (fields) => [{ type: 'start' }, ...(fields ? [{ type: 'data-ignored', transient: true, data: { fields } }] : []), { type: 'finish' }],
    }
  },
  'ag-ui': (options) => {
    const agent = new SignalboxAgent(options)
    const message = (id, role) => ({ id, role, content: id })
    const run = { threadId: 'c', runId: 'r' }
    return {
      it: agent, message, connect: () => agent.connectAgent(), stop: () => agent.abortRun(), confirm: (id) => agent.confirm(id, true),
      rerun: (kept, id) => {
        agent.setMessages([...agent.messages.slice(0, kept), ...(id ? [message(id, 'user')] : [])])
        return agent.runAgent().catch(() => {})
      },
      replaces: (body) => body.forwardedProps.replaces,
      events: (fields) => [{ type: 'RUN_STARTED', ...run }, ...(fields ? [{ type: 'CUSTOM', name: 'ignored', value: { fields } }] : []), { type: 'RUN_FINISHED', ...run }],
    }
  },
}

for (const [route, create] of Object.entries(CLIENTS)) {
  async function open(t) {
    t.mock.method(console, 'error', () => {})
    const gateway = await standIn(t)
    const page = create(gateway.options)
    t.after(() => page.it.disconnect())
    const history = { ...EMPTY, messages: ['u1', 'a1', 'u2', 'a2'].map((id) => page.message(id, id[0] === 'u' ? 'user' : 'assistant')) }
    const ids = () => page.it.messages.map((it) => it.id).join()
    void page.connect()
    ;(await gateway.next(`GET /${route}/c?after=`)).reply(history)
    await until(ids)
    return { ...gateway, page, history, ids }
  }

  for (const [name, kept, id, replaces] of [['a new message', 4, 'u3', null], ['an edit', 2, 'u3', 'u2'], ['an edit of the first message', 0, 'u3', 'u1'], ['a regeneration', 3, undefined, 'u2']]) {
    test(`${route}: ${name} replaces ${replaces}`, async (t) => {
      const { page, next } = await open(t)
      const sent = page.rerun(kept, id)
      const request = await next(`POST /${route}`)
      request.stream(...page.events())
      await sent
      assert.equal(page.replaces(request.body), replaces)
    })
  }

  test(`${route}: a refused edit gives a readable error and restores the conversation`, async (t) => {
    const { page, next, history, ids } = await open(t)
    void page.rerun(0, 'u3')
    ;(await next(`POST /${route}`)).reply({ detail: 'The request is not allowed.', code: 'not_allowed' }, 403)
    ;(await next(`GET /${route}/c?after=`)).reply(history)
    await until(() => ids() === 'u1,a1,u2,a2')
    assert.deepEqual([page.it.error.message, page.it.error.problem.code], ['The request is not allowed.', 'not_allowed'])
  })

  test(`${route}: a refused message outlasts a new history`, async (t) => {
    const { page, next, history, ids } = await open(t)
    const held = await next(`GET /${route}/c?after=1`)
    const sent = page.rerun(4, 'u3')
    ;(await next(`POST /${route}`)).reply({ detail: 'Try again later.' }, 503)
    await sent
    const later = { ...history, cursor: '2', messages: [...history.messages, page.message('a3', 'assistant')] }
    // The page has changed since it asked, so it asks again.
    held.reply(later)
    ;(await next(`GET /${route}/c?after=1`)).reply(later)
    await until(() => ids() === 'u1,a1,u2,a2,a3,u3')
    assert.equal(page.it.error.message, 'Try again later.')
  })

  test(`${route}: Stop reaches the gateway only after the message`, async (t) => {
    const { page, next, requests } = await open(t)
    void page.rerun(4, 'u3')
    const message = await next(`POST /${route}`)
    void page.stop()
    const withdrawn = page.it.withdraw('w1')
    ;(await next('POST /sessions/c/waits/w1/withdraw')).reply({})
    await withdrawn
    assert.ok(!requests.some((it) => it.line.endsWith('/interrupt')))
    message.stream(...page.events())
    ;(await next('POST /sessions/c/interrupt')).reply({})
  })

  test(`${route}: a confirmation is sent at once, and its failure is shown`, async (t) => {
    const { page, next } = await open(t)
    const confirmed = page.confirm('w1')
    const request = await next('POST /sessions/c/waits/w1/answer')
    request.reply({ detail: 'The wait has ended.' }, 409)
    await confirmed
    assert.deepEqual([request.body, page.it.error.message], [{ confirmed: true }, 'The wait has ended.'])
  })

  test(`${route}: ignored fields are named once`, async (t) => {
    const { page, next } = await open(t)
    const warn = t.mock.method(console, 'warn', () => {})
    for (const id of ['u3', 'u4']) {
      const sent = page.rerun(9, id)
      ;(await next(`POST /${route}`)).stream(...page.events(['context']))
      await sent
    }
    assert.equal(warn.mock.calls.filter((it) => /Signalbox.*: context\./.test(it.arguments[0])).length, 1)
  })
}

const card = (id, ...tools) => ({ id, role: 'assistant', parts: tools.map((it) => ({ type: `tool-${it}`, toolCallId: it, state: 'output-available', input: {}, output: {}, providerExecuted: true })) })
const words = (id, role) => ({ id, role, parts: [{ type: 'text', text: id }] })

async function openChat(t, messages) {
  const gateway = await standIn(t)
  const page = CLIENTS.chat(gateway.options)
  t.after(() => page.it.disconnect())
  void page.connect()
  ;(await gateway.next('GET /chat/c?after=')).reply({ ...EMPTY, messages })
  await until(() => page.it.messages.length > 0)
  return { ...gateway, page, shown: () => page.it.messages.map(({ id, parts }) => `${id}:${parts.length}`).join() }
}

test('regenerating a kept card explains itself, and changes nothing', async (t) => {
  const { page, requests, shown } = await openChat(t, [card('kept', 'pay'), words('u2', 'user'), words('a2', 'assistant')])
  void page.rerun(1)
  assert.match((await until(() => page.it.error)).message, /cannot be regenerated/)
  assert.equal(shown(), 'kept:1,u2:1,a2:1')
  assert.ok(!requests.some((it) => it.body))
})

for (const [name, kept, id] of [['an edit', 0, 'u2'], ['a regeneration', 2, undefined]]) {
  test(`a payment keeps its card during the answer to ${name}`, async (t) => {
    const { page, next, shown } = await openChat(t, [words('u1', 'user'), card('a1', 'read', 'pay')])
    const question = id ?? 'u1'
    void page.rerun(kept, id)
    const request = await next('POST /chat')
    assert.equal(shown(), `a1:2,${question}:1`)
    request.begin({ type: 'start', messageId: 'a2' })
    ;(await next('GET /chat/c?after=')).reply({ ...EMPTY, resume: true, messages: [card('a1', 'pay'), words(question, 'user')] })
    await until(() => shown() === `a1:1,${question}:1,a2:0`)
  })
}

test('a token is reused until the gateway refuses it, and the list is sorted', async (t) => {
  const { options, next } = await standIn(t)
  const client = new ChatClient(options)
  const tokens = []
  const answer = async (...reply) => {
    const request = await next('GET /sessions?limit=50')
    tokens.push(request.token)
    request.reply(...reply)
  }
  await Promise.all([client.loadList(), answer({ items: [{ session: 'old', lastAt: '2020-01-01T00:00:00Z' }] })])
  client.touch('new')
  await Promise.all([client.loadList(), answer({}, 401).then(() => answer({ detail: 'Too many requests.' }, 429))])
  assert.deepEqual(tokens, ['Bearer t1', 'Bearer t1', 'Bearer t2'])
  assert.deepEqual([client.list().past.map((it) => it.id), client.list().error.message], [['new', 'old'], 'Too many requests.'])
})
