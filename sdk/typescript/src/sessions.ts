import { EventSourceParserStream } from 'eventsource-parser/stream'
import { Client, data } from './client.js'
import type { components, operations } from './schema.js'

type Schemas = components['schemas']
type MessageFields = Omit<operations['sendMessage']['requestBody']['content']['application/json'], 'content' | 'onBehalfOf'>
export type SessionEvent = Schemas['SessionFeedEvent']

export interface SessionOptions {
  /** Whether the other side is a crew instead of an agent. */
  crew?: boolean
  /** The end user whose session it is. */
  onBehalfOf?: string
  client?: Client
}

/** The caller's session with a hosted agent or a crew. */
export class Session {
  readonly client: Client
  readonly #target: '/v1/agents/{name}'
  readonly #path: { name: string; session: string }
  readonly #endUser: { onBehalfOf?: string }

  constructor(agent: string, session: string, { crew = false, onBehalfOf, client = new Client() }: SessionOptions = {}) {
    this.client = client
    // The routes of a crew have the same types as those of an agent.
    this.#target = (crew ? '/v1/crews/{name}' : '/v1/agents/{name}') as '/v1/agents/{name}'
    this.#path = { name: agent, session }
    this.#endUser = onBehalfOf === undefined ? {} : { onBehalfOf }
  }

  /** Returns the turn's key and the cursor before its first event, once the session has the message. */
  async send(content: string, fields: MessageFields = {}): Promise<{ key: string; cursor: string }> {
    const body = { content, messageId: crypto.randomUUID(), ...fields, ...this.#endUser }
    const params = { path: this.#path, query: { async: true } }
    return data(await this.client.api.POST(`${this.#target}/sessions/{session}/messages`, { params, body })) as { key: string; cursor: string }
  }

  /** Yields each event after the cursor once, until the signal aborts. The cursor may be `now`. Reconnects if the gateway restarts. */
  async *events(cursor = '0', signal?: AbortSignal): AsyncGenerator<SessionEvent> {
    try {
      yield* this.#follow(cursor, signal ?? null)
    } catch (error) {
      if (!signal?.aborted) throw error
    }
  }

  async *#follow(cursor: string, signal: AbortSignal | null): AsyncGenerator<SessionEvent> {
    const path = `${this.#target}/sessions/{session}/events` as const
    const query = { view: 'chat', ...this.#endUser } as const
    if (cursor === 'now') {
      const page = data(await this.client.api.GET(path, { params: { path: this.#path, query: { ...query, cursor } }, signal }))
      if (typeof page === 'object') {
        yield* page.items
        cursor = page.nextCursor ?? cursor
      }
    }
    for (;;) {
      const headers = { Accept: 'text/event-stream', 'Last-Event-ID': cursor }
      const stream = data(await this.client.api.GET(path, { params: { path: this.#path, query }, headers, parseAs: 'stream', signal }))
      try {
        for await (const message of stream?.pipeThrough(new TextDecoderStream(), signal ? { signal } : {}).pipeThrough(new EventSourceParserStream()) ?? []) {
          const event = JSON.parse(message.data) as SessionEvent
          cursor = event.id
          yield event
        }
      } catch (broken) {
        if (broken instanceof SyntaxError || signal?.aborted) throw broken
      }
      await new Promise((go) => setTimeout(go, 1000))
    }
  }

  /** Withdraws a call that waits. Throws a SignalboxError if it is too late. */
  async withdraw(waitId: string): Promise<void> {
    const params = { path: { ...this.#path, waitId } }
    data(await this.client.api.POST(`${this.#target}/sessions/{session}/waits/{waitId}/withdraw`, { params, body: this.#endUser }))
  }

  /** Answers a wait with `confirmed`, or with the `result` or `error` of a client tool. */
  async answer(waitId: string, answer: Schemas['WaitAnswer']): Promise<void> {
    const params = { path: { ...this.#path, waitId } }
    data(await this.client.api.POST(`${this.#target}/sessions/{session}/waits/{waitId}/answer`, { params, body: { ...answer, ...this.#endUser } }))
  }

  /** Stops the turn that is working. */
  async interrupt(): Promise<void> {
    data(await this.client.api.POST(`${this.#target}/sessions/{session}/interrupt`, { params: { path: this.#path }, body: this.#endUser }))
  }

  /** Creates a token for the end user's sessions with this agent or crew. */
  async browserToken(fields: Omit<Schemas['BrowserTokenRequest'], 'onBehalfOf'> = {}): Promise<Schemas['BrowserToken']> {
    return data(await this.client.api.POST(`${this.#target}/tokens`, { params: { path: this.#path }, body: { ...fields, ...this.#endUser } }))
  }
}
