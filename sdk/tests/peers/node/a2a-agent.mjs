// An agent on the official A2A SDK for JavaScript. The arguments are the port and "current" or "previous".
// test_peers.py describes what it does.
import { setTimeout as delay } from 'node:timers/promises'
import express from 'express'

const current = process.argv[3] === 'current'
const sdk = current ? '@a2a-js/sdk' : 'a2a-previous'
const { Message, Task, TaskArtifactUpdateEvent, TaskStatusUpdateEvent } = await import(sdk)
const { AgentEvent, DefaultRequestHandler, InMemoryTaskStore } = await import(`${sdk}/server`)
const { UserBuilder, agentCardHandler, jsonRpcHandler } = await import(`${sdk}/server/express`)

const text = (value) => ({ kind: 'text', text: value })
const data = (value) => ({ kind: 'data', data: value })
const csv = (content) => current
  ? { raw: btoa(content), filename: 'offers.csv', mediaType: 'text/csv' }
  : { kind: 'file', file: { bytes: btoa(content), name: 'offers.csv', mimeType: 'text/csv' } }
const turns = new Map()

async function execute({ taskId, contextId, task, userMessage }, bus) {
  const { parts } = current ? Message.toJSON(userMessage) : userMessage
  const said = parts[0].text
  const status = (state, words) => ({
    state: current ? `TASK_STATE_${state.toUpperCase().replace('-', '_')}` : state,
    timestamp: new Date().toISOString(),
    message: words && { kind: 'message', messageId: crypto.randomUUID(), role: current ? 'ROLE_AGENT' : 'agent', parts: [text(words)] },
  })
  const publish = (kind, name, type, event) => bus.publish(current ? AgentEvent[name](type.fromJSON(event)) : { kind, ...event })
  const update = (state, words) =>
    publish('status-update', 'statusUpdate', TaskStatusUpdateEvent, { taskId, contextId, status: status(state, words), final: state !== 'working' })
  const stream = async (artifactId, ...chunks) => {
    for (const [index, part] of chunks.entries()) {
      const event = { taskId, contextId, artifact: { artifactId, parts: [part] }, append: index > 0, lastChunk: index === chunks.length - 1 }
      publish('artifact-update', 'artifactUpdate', TaskArtifactUpdateEvent, event)
      await delay(100)
    }
  }

  turns.set(contextId, (turns.get(contextId) ?? 0) + 1)
  if (!task) publish('task', 'task', Task, { id: taskId, contextId, status: status('submitted') })
  if (said === 'convert' || said === 'unsure') return update('input-required', 'Into which currency?')
  if (said === 'secure') return update('auth-required', 'Sign in first.')
  if (said === 'done') {
    // After auth-required, version 1.3 stores every appended chunk twice.
    await stream('answer', text('Signed in.'))
  } else if (task) {
    await stream('answer', text('1'), text('3 '), text(said))
  } else if (said === 'offers') {
    await stream('total', text('The to'), text('tal is 1'), text('250 euros.'))
    await stream('north', data({ offer: 'north' }))
    await stream('south', data({ offer: 'south' }))
    await stream('file', csv('offer\nnor'), csv('th\nsouth\n'))
  } else if (said === 'mirror') {
    await stream('same', ...parts)
  } else if (said === 'hang') {
    update('working')
    await delay(1000)
    console.log('working')
    await new Promise(() => {})
  } else {
    await stream('turn', text(`turn ${turns.get(contextId)}`))
  }
  update('completed')
}

const app = express().use(express.json({ limit: '10mb' }))
const listening = app.listen(Number(process.argv[2]), '127.0.0.1', () => {
  const { port } = listening.address()
  const url = `http://127.0.0.1:${port}/rpc`
  const card = {
    name: 'peer', description: 'A peer', version: '1', capabilities: { streaming: true }, skills: [], defaultInputModes: [], defaultOutputModes: [],
    ...(current ? { supportedInterfaces: [{ url, protocolBinding: 'JSONRPC', protocolVersion: '1.0' }] } : { url, protocolVersion: '0.3.0' }),
  }
  const requestHandler = new DefaultRequestHandler(card, new InMemoryTaskStore(), { execute, cancelTask: async () => {} })
  app.use('/.well-known/agent-card.json', agentCardHandler({ agentCardProvider: requestHandler }))
  app.use('/rpc', jsonRpcHandler({ requestHandler, userBuilder: UserBuilder.noAuthentication }))
  console.log(port)
})
